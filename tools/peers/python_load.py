"""The load of one Python thread, for tools/peers/run. usage: python_load.py bramah|zookeeper ENDPOINTS WORKLOAD SECONDS

It prints the operations per second as JSON. kazoo has no consistent cache, so its cached reads are its plain ones.
"""
import json
import sys
import time

CONTENTS = b"x" * 100


def with_bramah(endpoints, workload):
    import bramah
    session = bramah.Session(endpoints, cache=workload == "python-cached")
    session.write("/ls/local/python-value", CONTENTS)
    if workload == "python-locks":
        return lambda: hold(session.lock("/ls/local/python-lock"))
    return lambda: session.read("/ls/local/python-value")


def with_kazoo(endpoints, workload):
    from kazoo.client import KazooClient
    client = KazooClient(endpoints)
    client.start()
    client.ensure_path("/python-value")
    client.set("/python-value", CONTENTS)
    if workload == "python-locks":
        lock = client.Lock("/python-lock")  # A new object would check its path again, which costs a round trip.
        return lambda: hold(lock)
    return lambda: client.get("/python-value")


def hold(lock):
    with lock:
        pass


def rate(operation, seconds):
    began, count = time.perf_counter(), 0
    while (elapsed := time.perf_counter() - began) < seconds:
        operation()
        count += 1
    return count / elapsed


def main():
    system, endpoints, workload, seconds = sys.argv[1:]
    operation = (with_bramah if system == "bramah" else with_kazoo)(endpoints, workload)
    rate(operation, 1)  # This warms up the servers.
    print(json.dumps({"operations_per_second": rate(operation, float(seconds))}))


main()
