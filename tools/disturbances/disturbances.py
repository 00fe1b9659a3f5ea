"""The disturbances. Each takes a testbed and the id of its master, and returns when all is done that it does."""
import signal
import subprocess
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from testbed import Process, Testbed, pause, system

OUTAGE = 0.4  # A holder outlasts this part of its lease.
ELECTION = 0.6  # The longest default election timeout has so many seconds.


@dataclass(frozen=True)
class Disturbance:
    text: str
    begin: Callable[[Testbed, int], object]
    replicas: int = 3


def downtime(bed: Testbed) -> float:
    """Returns the seconds that make a full outage if an election follows them."""
    return OUTAGE * bed.lease - ELECTION


def throttle_master(bed: Testbed, master: int) -> None:
    def throttle() -> None:
        while True:
            pause([bed.replicas[master]], 0.15)
            time.sleep(0.05)

    threading.Thread(target=throttle, daemon=True).start()


def restart_cell(bed: Testbed, _: int) -> None:
    for replica in bed.replicas.values():
        replica.kill()
    time.sleep(downtime(bed))
    for number in bed.members:
        bed.start_replica(number)


def cut_network(bed: Testbed, _: int) -> None:
    system("ip link set lo down", "ip rule add to 10.0.2.2 blackhole")
    time.sleep(downtime(bed))
    system("ip link set lo up", "ip rule delete to 10.0.2.2 blackhole")


def cut_off_proxy(bed: Testbed, _: int) -> None:
    system("ip rule add from 10.0.1.0/24 to 10.0.2.2 blackhole")


def pause_holders(bed: Testbed, _: int) -> None:
    pause([holder for holders in bed.holders.values() for holder in holders], OUTAGE * bed.lease)


def stall_proxy_in_failover(bed: Testbed, master: int) -> None:
    bed.replicas[master].kill()
    pause([bed.proxy], bed.lease / 4)


def silence_resolver(bed: Testbed, master: int) -> None:
    Path("hosts").write_text("")
    bed.replicas[master].kill()


def fill_disk(bed: Testbed, master: int) -> None:
    """The writes use up the segments that the log has allocated already."""
    filler = Path(f"r{master}/filler")
    subprocess.run(["cp", "/dev/zero", filler], stderr=subprocess.DEVNULL)
    writes = 'for _ in $(seq 40); do head -c 250000 /dev/zero | "$0" "$@" put /ls/local/large -; done'
    Process("writer", ["sh", "-c", writes, *bed.client])
    bed.replicas[master].wait_for(".* out of disk space")
    time.sleep(1.5 * bed.lease)
    filler.unlink()


def fill_disk_of_bare_majority(bed: Testbed, master: int) -> None:
    bed.replicas[master % 3 + 1].kill()
    fill_disk(bed, master)


DISTURBANCES = {
    "none": Disturbance("none", lambda bed, master: None),
    "master-stopped": Disturbance("The master gets SIGTERM.", lambda bed, master: bed.replicas[master].terminate()),
    "master-killed": Disturbance("The master is killed.", lambda bed, master: bed.replicas[master].kill()),
    "master-frozen": Disturbance("The master freezes.", lambda bed, master: bed.replicas[master].send_signal(signal.SIGSTOP)),
    "master-throttled": Disturbance("The master stalls for 150 ms of every 200.", throttle_master),
    "replica-paused": Disturbance("The only replica pauses.", lambda bed, _: pause([bed.replicas[1]], OUTAGE * bed.lease), 1),
    "cell-paused": Disturbance("All replicas pause.", lambda bed, _: pause(bed.replicas.values(), downtime(bed))),
    "cell-restarted": Disturbance("All replicas are killed, and restart.", restart_cell),
    "network-down": Disturbance("The network is down.", cut_network),
    "holders-paused": Disturbance("The holders pause.", pause_holders),
    "proxy-killed": Disturbance("The proxy is killed.", lambda bed, _: bed.proxy.kill()),
    "proxy-cut-off": Disturbance("The proxy is cut off from the replicas.", cut_off_proxy),
    "proxy-paused": Disturbance("The proxy pauses.", lambda bed, _: pause([bed.proxy], OUTAGE * bed.lease)),
    "proxy-failover": Disturbance("The master is killed, and the proxy stalls for 1/4 lease.", stall_proxy_in_failover),
    "resolver-silent": Disturbance("The master is killed, and the resolver is silent.", silence_resolver),
    "disk-full": Disturbance("The master's disk is full for 1.5 leases.", fill_disk),
    "disk-needed": Disturbance("The master's disk is full for 1.5 leases, and a follower is down.", fill_disk_of_bare_majority),
}
