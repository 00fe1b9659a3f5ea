"""Holds a lock with Kazoo until its session is lost. usage: zookeeper_holder.py HOSTS PATH TIMEOUT_SECONDS"""
import sys
import threading
import time

from kazoo.client import KazooClient, KazooState

hosts, path, timeout = sys.argv[1:]
client = KazooClient(hosts, timeout=int(timeout), connection_retry={"max_tries": -1, "max_delay": 0.1})
lost = threading.Event()
client.add_listener(lambda state: lost.set() if state == KazooState.LOST else None)
client.start(60)
client.retry(client.Lock(path).acquire)
print("held", time.time(), flush=True)
lost.wait()
