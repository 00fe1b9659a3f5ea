"""Which libraries share a translation unit. Names in anonymous namespaces, and test suites, must be unique within a group."""

load("@system//:found.bzl", "HAS_LDNS")

def _below(folder, names):
    return ["//" + folder + name for name in names.split(" ")]

# Each group is one object file, //tools/cc:<key>. No library outside a group may both depend on it and be needed by it.
# The core and the rest of the simulator are edited most and repeat little code, so each of their packages is compiled apart.
SHARED_UNITS = {
    "cli_lower": _below("cli/", "base cert client data files lock process znode"),
    "cli_upper": ["//cli", "//lab/commands/explore"] +
                 _below("cli/", "admin bench daemon dashboard dns local_cell mirror proxy server"),
    "lab_commands": _below("lab/", "campaign commands compare service") + _below("ui/", "pages terminal"),
    "lab_programs": ["//lab/programs", "//services/guard", "//services/mirror"] + (["//services/dns"] if HAS_LDNS else []),
    # The installed client library has this object file, so it must hold nothing of the server.
    "net_real_client": _below("net_real", ":client /base /disk /tls /transport"),
    "net_real_server": _below("net_real", ":proxy :server /metrics /policy /query /sasl /zk_client /zookeeper"),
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
    "net_real_tests": ["//net_real"] + _below("bramah/internal/", "c client process") +
                      _below("net_real/", "base disk metrics policy sasl tls transport"),
    "sim_tests": ["//papers/harness", "//sim/check/causes", "//sim/check/leases", "//sim/check/model"] +
                 _below("sim/", "app base diff disk explore inject jepsen plan record shrink trace world zk"),
}
