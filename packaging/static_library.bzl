"""One archive of all that a library consists of, for programs that Bazel does not build."""

# Three changes to the object files keep the copies of a library in one process apart:
# - Generated code registers its messages through register_messages.cc.
# - Its table of descriptors becomes local. With RTLD_GLOBAL a copy would fill in the first copy's table, and then read its own.
# - Our static variables in inline functions become weak. g++ makes them "unique", which shares them even with RTLD_LOCAL.
_COMMAND = """
set -euo pipefail
out=$1 added=$2
shift 2
{ echo "create $out"; printf 'addlib %s\\n' "$@"; echo save; } | ar -M
objcopy --redefine-sym _ZN6google8protobuf8internal20AddDescriptorsRunnerC1EPKNS1_15DescriptorTableE=BramahRegisterMessages \\
  --wildcard --localize-symbol='*descriptor_table_*' \\
  $(nm "$out" | awk '$2 == "u" && $3 ~ /6bramah/ { print "--weaken-symbol=" $3 }') "$out"
[ -z "$added" ] || printf '%s\\n' "open $out" "addlib $added" save | ar -M
"""

def _archives(targets):
    linked = depset(transitive = [target[CcInfo].linking_context.linker_inputs for target in targets])
    return [library.static_library for part in linked.to_list() for library in part.libraries]

def _static_library_impl(ctx):
    elsewhere = _archives(ctx.attr.without)
    archives = [archive for archive in _archives(ctx.attr.deps) if archive not in elsewhere]
    added = [] if elsewhere else _archives([ctx.attr._register_messages])
    out = ctx.actions.declare_file("lib%s.a" % ctx.label.name)
    ctx.actions.run_shell(
        inputs = archives + added,
        outputs = [out],
        command = _COMMAND,
        arguments = [out.path, added[0].path if added else ""] + [archive.path for archive in archives],
    )
    headers = [file for dep in ctx.attr.deps for file in dep[CcInfo].compilation_context.headers.to_list()]
    public = [file for file in headers if file.dirname == "bramah"]
    return [DefaultInfo(files = depset([out]), runfiles = ctx.runfiles([out] + public))]

# lib<name>.a: what is compiled here of `deps` and all below. What Debian has is not in it: whoever links it names that too. Nor is
# `without`, the `deps` of another archive that is linked after this one. Tests get the public headers with the archive.
static_library = rule(
    implementation = _static_library_impl,
    attrs = {
        "deps": attr.label_list(providers = [CcInfo]),
        "without": attr.label_list(providers = [CcInfo]),
        "_register_messages": attr.label(default = "//packaging:register_messages"),
    },
)
