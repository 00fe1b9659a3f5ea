"""Which libraries share a translation unit. Names in anonymous namespaces, and test suites, must be unique within a group."""

load("@system//:found.bzl", "HAS_LDNS")

def _below(folder, names):
    return ["//" + folder + name for name in names.split(" ")]

# Each group is one object file, //tools/cc:<key>. No library outside a group may both depend on it and be needed by it.
# An edit compiles its whole group, so the packages of the core and the simulator that are large or edited most are in none.
# .bazelrc sets the optimisation level by the name.
SHARED_UNITS = {
    # The installed client library has these three object files, so they must hold nothing of the server.
    "core_shared": _below("core/", "api base wire"),
    "library": _below("bramah/internal/", "client process"),
    "net_real_client": _below("net_real", ":client /base /disk /tls /transport"),
    # The core below `cell` and `raft`, and above them.
    "core_lower": _below("core/", "admin admission entry lock session storage zk/store"),
    "core_upper": _below("core/", "backup cell/model proxy zk zk/import"),
    "cli_lower": _below("cli/", "base cert client data files lock process znode"),
    "cli_upper": ["//cli", "//lab/commands/explore"] +
                 _below("cli/", "admin bench daemon dashboard dns local_cell mirror proxy server"),
    "lab_commands": _below("lab/", "campaign commands compare service") + _below("ui/", "pages terminal"),
    "lab_programs": ["//lab/programs", "//services/guard", "//services/mirror"] + (["//services/dns"] if HAS_LDNS else []),
    "net_real_server": _below("net_real", ":proxy :server /metrics /policy /query /sasl /zk_client /zookeeper"),
    "sim_lower": _below("sim/", "app base disk"),
    "sim_models": _below("sim/", "check/leases check/model zk"),
    "sim_records": _below("sim/", "history trace"),
    "sim_tools": _below("sim/", "diff inject jepsen record shrink"),
    # Only tests may use a group whose name ends in _testing.
    "core_testing": _below("core/", "cell/testing raft/testing"),
    "simulator_testing": _below("sim/", "history/testing run/testing"),
}

# The tests of each group of packages are one object file and one program, //tools/cc:<key>. Other packages have their own.
SHARED_TESTS = {
    "cli_tests": ["//cli", "//ui/terminal"] + _below("lab/", "campaign commands compare programs service") +
                 _below("cli/", "bench cert client daemon dashboard data files local_cell lock process server znode") +
                 _below("services/", "guard mirror") + (["//services/dns"] if HAS_LDNS else []),
    "core_tests": _below("core/", "admin admission api backup base cell/testing entry lock proxy raft session wire") +
                  ["//core/zk", "//core/zk/import", "//core/zk/store"],
    "core_machine_tests": _below("core/", "cell client replica storage"),
    "net_real_tests": ["//net_real"] + _below("bramah/internal/", "c client process") +
                      _below("net_real/", "base disk metrics policy sasl tls transport"),
    "sim_run_tests": _below("sim/", "check run"),
    "sim_tests": ["//papers/harness", "//sim/check/causes", "//sim/check/leases", "//sim/check/model"] +
                 _below("sim/", "app base diff disk explore inject jepsen plan record shrink trace world zk"),
}
