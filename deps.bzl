"""The external repositories of Bramah, for its own WORKSPACE and for those that use it. MODULE.bazel does not need this."""

load("//third_party/system:libraries.bzl", "system_libraries")

def _rules_cc_impl(repository):
    repository.file("WORKSPACE")
    for file in ["cc/BUILD", "cc/defs.bzl"]:
        repository.symlink(Label("//:third_party/offline/rules_cc/" + file), file)

_rules_cc = repository_rule(implementation = _rules_cc_impl)

def _coverage_tools_impl(repository):
    repository.file("BUILD", 'filegroup(name = "coverage_report_generator", visibility = ["//visibility:public"])')

_coverage_tools = repository_rule(implementation = _coverage_tools_impl)

def bramah_deps():
    """Names all that the workspace has not named before.

    Everything exists on a Debian 12 machine with the packages in tools/packages.txt; nothing is downloaded.
    """
    known = native.existing_rules()
    for name, path in {
        "bazel_skylib": "/usr/share/bazel/tools/skylib",
        "platforms": "/usr/share/bazel/tools/platforms",
        "rules_java": "/usr/share/bazel/rules/java",
        "rules_proto": "/usr/share/bazel/rules/proto",
    }.items():
        if name not in known:
            native.local_repository(name = name, path = path)

    for name, rule in {
        "system": system_libraries,
        "rules_cc": _rules_cc,  # Debian's does not load under Debian's Bazel
        "remote_coverage_tools": _coverage_tools,  # `bazel test` asks for it even when no coverage is collected
    }.items():
        if name not in known:
            rule(name = name)

    # For the proto_library rules of other workspaces.
    if "com_google_protobuf" not in known:
        build_file = str(Label("//third_party/system:protobuf.BUILD"))
        native.new_local_repository(name = "com_google_protobuf", path = "/usr", build_file = build_file)
