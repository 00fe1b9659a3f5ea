"""What is linked into a program, by folder: its own source files, the archives made of them, or one source file that includes all.

An aspect walks the dependencies, so a new package is covered without being named anywhere.
"""

load("//tools/cc:defs.bzl", "write_unit")

# `archives` has pairs: an archive, and a target whose sources are in it.
_Product = provider(fields = ["sources", "archives"])

def _in_folders(label, folders):
    if label.workspace_name:
        return False
    for folder in folders:
        if label.package == folder or label.package.startswith(folder + "/"):
            return True
    return False

def _archives(target):
    if CcInfo not in target:
        return []
    files = []
    for linked in target[CcInfo].linking_context.linker_inputs.to_list():
        if linked.owner == target.label:
            for library in linked.libraries:
                archive = library.static_library or library.pic_static_library
                if archive:
                    files.append(archive)
    return files

def _product_impl(target, ctx):
    sources = []
    archives = []
    mine = _in_folders(target.label, ["core", "sim", "net_real", "bramah", "ui", "services", "lab", "cli", "tools"])
    for name in ("srcs", "hdrs", "textual_hdrs"):
        if mine and hasattr(ctx.rule.attr, name):
            for source in getattr(ctx.rule.attr, name):
                sources += [f for f in source.files.to_list() if f.is_source]
    if mine:
        sources += [f for f in getattr(ctx.rule.files, "data", []) if f.extension == "proto"]

        # The dependencies of a shared translation unit are its members.
        members = [dep.label for dep in ctx.rule.attr.deps] if target.label.package == "tools/cc" else [target.label]
        archives = [(archive, member) for archive in _archives(target) for member in members]
    deps = [dep[_Product] for dep in getattr(ctx.rule.attr, "deps", []) if _Product in dep]
    return [_Product(
        sources = depset(sources, transitive = [dep.sources for dep in deps]),
        archives = depset(archives, transitive = [dep.archives for dep in deps]),
    )]

_product = aspect(implementation = _product_impl, attr_aspects = ["deps"])

def _sources_of(targets):
    return depset(transitive = [target[_Product].sources for target in targets]).to_list()

def _provide(ctx, files):
    return [DefaultInfo(files = depset(files), runfiles = ctx.runfiles(files = files))]

def _sources_impl(ctx):
    return _provide(ctx, [file for file in _sources_of(ctx.attr.deps) if _in_folders(file.owner, ctx.attr.folders)])

def _archives_impl(ctx):
    pairs = depset(transitive = [dep[_Product].archives for dep in ctx.attr.deps]).to_list()
    return _provide(ctx, [archive for archive, member in pairs if _in_folders(member, ctx.attr.folders)])

_attrs = {
    "deps": attr.label_list(aspects = [_product]),
    "folders": attr.string_list(doc = "folders to keep, with their subfolders"),
}

# The source files, headers and protos below `deps` that lie in `folders`.
sources_below = rule(implementation = _sources_impl, attrs = _attrs)

# The static libraries below `deps` that have sources in `folders`, also in a shared translation unit.
archives_below = rule(implementation = _archives_impl, attrs = _attrs)

def _unity_impl(ctx):
    excluded = {f: True for f in _sources_of(ctx.attr.without)}
    sources = {f.owner.package + "/" + f.owner.name: f for f in _sources_of(ctx.attr.deps)}
    kept = [f for f in sources.values() if f not in excluded and _in_folders(f.owner, ctx.attr.folders)]
    return write_unit(ctx, kept + [sources[path] for path in ctx.attr.also])

# One source file that includes all .cc files below `deps` that lie in `folders`, except those below `without`.
# `also` lists further files below `deps` by path.
unity_source = rule(
    implementation = _unity_impl,
    attrs = dict(_attrs, also = attr.string_list(), without = attr.label_list(aspects = [_product])),
)
