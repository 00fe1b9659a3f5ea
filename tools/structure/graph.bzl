"""The dependency graph below some targets. Unlike genquery it loads none of Bazel's own tools, some of which need downloads."""

_Edges = provider(fields = ["lines"])

def _name(label):
    repository = label.workspace_name.split("~")[-1]  # Bazel 7 adds a prefix
    return "%s//%s:%s" % ("@" + repository if repository else "", label.package, label.name)

def _edges_impl(target, ctx):
    deps = getattr(ctx.rule.attr, "deps", [])
    files = [file for name in ["srcs", "hdrs", "textual_hdrs"] for file in getattr(ctx.rule.attr, name, [])]
    own = ['"%s" -> "%s"\n' % (_name(target.label), _name(other.label)) for other in deps + files]
    return [_Edges(lines = depset(own, transitive = [dep[_Edges].lines for dep in deps]))]

_edges = aspect(implementation = _edges_impl, attr_aspects = ["deps"])

def _graph_impl(ctx):
    out = ctx.actions.declare_file(ctx.label.name + ".txt")
    ctx.actions.write(out, "".join(depset(transitive = [dep[_Edges].lines for dep in ctx.attr.deps]).to_list()))
    return [DefaultInfo(files = depset([out]), runfiles = ctx.runfiles([out]))]

# A file with one line for each edge: "//from:a" -> "//to:b".
dependency_graph = rule(implementation = _graph_impl, attrs = {"deps": attr.label_list(aspects = [_edges])})
