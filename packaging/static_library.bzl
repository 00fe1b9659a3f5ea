"""One archive of all that a library consists of, for programs that Bazel does not build."""

def _static_library_impl(ctx):
    linked = depset(transitive = [dep[CcInfo].linking_context.linker_inputs for dep in ctx.attr.deps])
    archives = [library.static_library for part in linked.to_list() for library in part.libraries]
    out = ctx.actions.declare_file("lib%s.a" % ctx.label.name)
    script = ctx.actions.declare_file(ctx.label.name + ".mri")
    steps = ["create " + out.path] + ["addlib " + archive.path for archive in archives] + ["save", "end"]
    ctx.actions.write(script, "\n".join(steps) + "\n")
    ctx.actions.run_shell(inputs = archives + [script], outputs = [out], command = "ar -M < " + script.path)
    return [DefaultInfo(files = depset([out]))]

# lib<name>.a: what is compiled here of `deps` and all below. What Debian has is not in it: whoever links it names that too.
static_library = rule(
    implementation = _static_library_impl,
    attrs = {"deps": attr.label_list(providers = [CcInfo])},
)
