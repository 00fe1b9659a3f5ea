"""A pytest plugin that runs the tests of the Kazoo package against ZOOKEEPER_HOSTS instead of servers that they start."""
import collections
import os
import socket

from kazoo.testing import harness

Server = collections.namedtuple("Server", ["address", "running"])
# These stop a server or change the membership through ZooKeeper's own means.
NEED_OWN_SERVERS = ["TestReconfig", "test_request_queuing", "test_update_host_list"]
MODULES = ["barrier", "cache", "client", "counter", "election", "lease", "lock", "partitioner", "party", "queue", "watchers"]


def pytest_configure():
    servers = [Server(host, True) for host in os.environ["ZOOKEEPER_HOSTS"].split(",")]
    harness.get_global_cluster = lambda: servers
    socket.getfqdn = lambda *_: "localhost"  # no DNS query


def pytest_ignore_collect(collection_path):
    return collection_path.stem.startswith("test_") and collection_path.stem.removeprefix("test_") not in MODULES


def pytest_collection_modifyitems(items):
    for item in list(items):
        if harness.KazooTestHarness not in item.cls.__mro__ or any(name in item.nodeid for name in NEED_OWN_SERVERS):
            items.remove(item)
