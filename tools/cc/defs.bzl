"""C++ rules that compile many small files as one translation unit, because most compile time goes into parsing the same headers.

Names in anonymous namespaces must therefore be unique among those files. With --config=alone each file is compiled by itself.
"""

load("@system//:found.bzl", "WERROR")
load(":groups.bzl", "SHARED_TESTS", "SHARED_UNITS")

def _full_label(label):
    """Spells a label of this workspace as //package:name."""
    if label.startswith(":"):
        return "//" + native.package_name() + label
    return label if ":" in label else label + ":" + label.rpartition("/")[2]

# The full labels of the libraries in each shared translation unit, and the unit of each such library.
_MEMBERS = dict(
    {unit: [_full_label(label) for label in labels] for unit, labels in SHARED_UNITS.items()},
    **{unit: [package + ":tests" for package in packages] for unit, packages in SHARED_TESTS.items()}
)
_UNIT_OF = {member: unit for unit, members in _MEMBERS.items() for member in members}

# Another workspace lacks our .bazelrc, which sets the standard and switches off false warnings.
def _copts():
    return WERROR if native.repository_name() == "@" else ["-std=c++23", "-w"]

def write_unit(ctx, sources):
    """Writes `<target name>.cc`, which includes the .cc files among `sources` in order of their paths. Returns the providers."""
    out = ctx.actions.declare_file(ctx.label.name + ".cc")
    paths = sorted([file.owner.package + "/" + file.owner.name for file in sources if file.extension == "cc"])
    ctx.actions.write(out, "".join(["#include \"%s\"\n" % path for path in paths]))
    return [DefaultInfo(files = depset([out]))]

def _unit_source_impl(ctx):
    return write_unit(ctx, ctx.files.srcs)

_unit_source = rule(implementation = _unit_source_impl, attrs = {"srcs": attr.label_list(allow_files = True)})

def _link_only_impl(ctx):
    (library,) = ctx.attr.deps
    return [CcInfo(linking_context = library[CcInfo].linking_context), library[OutputGroupInfo]]

# The object code of one library without its headers. The output groups make `bazel build` of a dependent compile it.
_link_only = rule(implementation = _link_only_impl, attrs = {"deps": attr.label_list(providers = [CcInfo])})

def _bottom_up_impl(ctx):
    inputs = cc_common.merge_cc_infos(cc_infos = [dep[CcInfo] for dep in ctx.attr.deps]).linking_context.linker_inputs.to_list()

    # Bazel would reverse a set of the default order again when it merges it into the link order.
    bottom_up = depset(reversed(inputs), order = "topological")
    return [CcInfo(linking_context = cc_common.create_linking_context(linker_inputs = bottom_up))]

# The object code of `deps` in reverse link order: each library before those that depend on it.
_bottom_up = rule(implementation = _bottom_up_impl, attrs = {"deps": attr.label_list(providers = [CcInfo])})

def cc_unit(name, deps, srcs = None, hdrs = None, private_hdrs = [], visibility = [], testonly = None):
    """A library that is compiled as one translation unit, or in that of its group. By default it is the package, without tests.

    Also declares `<name>_code`, the object code without headers. A cc_library that depends on it can show some of the headers to
    packages that must not see the rest.

    Args:
      name: the library.
      deps: all libraries whose headers the files include.
      srcs: the .cc files.
      hdrs: the headers that dependents may include.
      private_hdrs: the headers that only `srcs` may include.
      visibility: as for cc_library.
      testonly: as for cc_library.
    """
    if srcs == None:
        srcs = native.glob(["**/*.cc"], exclude = ["**/*_test.cc"])
    if hdrs == None:
        hdrs = native.glob(["**/*.h"], exclude = private_hdrs)
    unit = _UNIT_OF.get(_full_label(":" + name))
    if unit:
        native.filegroup(name = name + "_sources", srcs = srcs, visibility = ["//tools/cc:__pkg__"], testonly = testonly)
    else:
        _unit_source(name = name + ".unit", srcs = srcs, testonly = testonly)
    native.cc_library(
        name = name + "_object",
        srcs = private_hdrs + select({"//tools/cc:alone": srcs, "//conditions:default": [] if unit else [name + ".unit"]}),
        hdrs = hdrs,
        textual_hdrs = select({"//tools/cc:alone": [], "//conditions:default": srcs}),
        copts = _copts(),
        # The shared object file depends on its members, so they take each other's headers without it.
        deps = [_full_label(dep) + "_object" if _full_label(dep) in _MEMBERS.get(unit, []) else dep for dep in deps],
        visibility = visibility + ["//tools/cc:__pkg__"] if unit else None,
        testonly = testonly,
        alwayslink = True,  # for cc_program, and for tests and benchmarks, which register themselves
    )

    # Keeps `srcs` out of the inputs of dependents, which a change to a .cc file would otherwise recompile.
    _link_only(name = name + "_code", deps = [("//tools/cc:" + unit if unit else name) + "_object"], testonly = testonly)
    native.cc_library(name = name, hdrs = hdrs, deps = [name + "_code"] + deps, visibility = visibility, testonly = testonly)

def cc_proto(name, src, **attributes):
    """A cc_library of the code that the system's protoc generates from `src`, which imports no other file."""
    outs = [src[:-len("proto")] + suffix for suffix in ["pb.cc", "pb.h"]]
    native.genrule(
        name = name + "_source",
        srcs = [src],
        outs = outs,
        cmd = "src=$<; root=./$${src%%%s/%s}; " % (native.package_name(), src) +
              "$(location @system//:bin/protoc) -I$$root --cpp_out=$(GENDIR)/$$root ./$<",
        tools = ["@system//:bin/protoc"],
    )
    native.cc_library(name = name, srcs = outs[:1], hdrs = outs[1:], data = [src], deps = ["@system//:protobuf"], **attributes)

def cc_program(name, deps, linkopts = [], testonly = None, test = False, **attributes):
    """A cc_binary, or a cc_test if `test`, made of `deps`, with the product's allocator and the lowest layers linked first.

    The linker keeps the first copy of an inline function or template instance. In the usual order the core would run the less
    optimised copies of a test or of the command line, which slows simulations by a fifth.
    """
    _bottom_up(name = name + "_parts", deps = deps, testonly = testonly)
    declare = native.cc_test if test else native.cc_binary
    declare(
        name = name,
        deps = [name + "_parts"],
        linkopts = ["-fuse-ld=lld"] + linkopts,  # other linkers need the usual order
        malloc = "//tools/cc:malloc",
        testonly = testonly,
        **attributes
    )

def shared_units():
    """Declares the object file of each group in groups.bzl, and the program of each group of tests."""
    for name, members in _MEMBERS.items():
        testonly = name in SHARED_TESTS or name.endswith("_testing")
        _unit_source(name = name + ".unit", srcs = [member + "_sources" for member in members], testonly = testonly)
        native.cc_library(
            name = name + "_object",
            srcs = select({"//tools/cc:alone": [], "//conditions:default": [name + ".unit"]}),
            copts = _copts(),
            deps = [member + "_object" for member in members],
            testonly = testonly,
            alwayslink = True,
        )
        if name in SHARED_TESTS:
            cc_program(name = name, deps = ["//tools/cc:test_main", name + "_object"], testonly = True)

def cc_tests(deps, data = [], private_hdrs = [], groups = {}):
    """All `*_test.cc` of the package in one program, `:test_program`, and the test targets that run them. See also groups.bzl.

    Args:
      deps: all libraries whose headers the tests include, besides GoogleTest.
      data: the files that the tests read.
      private_hdrs: generated files that the tests include.
      groups: tests that need a process or tags of their own, as {target name: attributes of sh_test}. A group runs the tests of
        its "files" (base names), by default `<target name>.cc`. `:unit_test`, tagged "quick", runs those of all other files.
    """
    srcs = native.glob(["**/*_test.cc"])
    cc_unit("tests", deps + ["@system//:gtest"], srcs, [], private_hdrs, ["//tools/unity:__pkg__"], testonly = True)
    shared = _UNIT_OF.get(_full_label(":tests"))
    if shared:
        native.alias(name = "test_program", actual = "//tools/cc:" + shared, testonly = True)
    else:
        cc_program(name = "test_program", deps = ["//tools/cc:test_main", "tests"], testonly = True)

    targets = {name: dict({"files": [name + ".cc"]}, **attributes) for name, attributes in groups.items()}
    grouped = [file for target in targets.values() for file in target["files"]]
    base_names = [path.rpartition("/")[2] for path in srcs]
    others = [file for file in base_names if file not in grouped]
    if others:
        targets["unit_test"] = {"files": others, "tags": ["quick"]}
    for name, attributes in targets.items():
        files = attributes.pop("files")
        if shared:  # another package may have a file of the same base name
            files = [native.package_name() + "/" + path for path, file in zip(srcs, base_names) if file in files] or files
        native.sh_test(name = name, srcs = ["test_program"], args = files, data = data, **attributes)
