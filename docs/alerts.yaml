# Prometheus alerting rules; see docs/metrics.md for the setup.
groups:
  - name: bramah
    rules:
      - alert: BramahNoMaster
        # Covers every cell seen in the last day, because a cell with no running replica exports no metrics. Cells of one name
        # differ in their namespace or job.
        expr: >-
          group by (job, namespace, cell) (last_over_time(bramah_up[1d]))
          unless max by (job, namespace, cell) (bramah_is_master) == 1
        for: 1m
        annotations:
          summary: Cell {{ $labels.cell }} has no master and is unavailable.
          description: Start replicas until a quorum is running. `bramah status` shows the sessions that delay a new master.
      - alert: BramahReplicaDown
        expr: max by (job, namespace, cell, member) (bramah_member_silent_seconds) > 60
        annotations:
          summary: Replica {{ $labels.member }} of cell {{ $labels.cell }} is not responding to the leader.
          description: Start the replica. If its disk is lost, see `bramah members replace`.
      - alert: BramahReplicaBehind
        expr: bramah_member_behind_seconds > 10 unless bramah_member_silent_seconds > 60
        for: 2m
        annotations:
          summary: Replica {{ $labels.member }} of cell {{ $labels.cell }} is falling behind the master.
          description: Check its disk and its network. Stop no other replica until it has caught up.
      - alert: BramahTargetDown
        # Keeps firing however long a whole cell is down.
        expr: up{job="bramah"} == 0
        for: 1m
        annotations:
          summary: The replica at {{ $labels.instance }} does not respond to Prometheus.
          description: Start the replica, or remove the target if the replica has left its cell.
      - alert: BramahReplicaNotReady
        expr: bramah_up == 0 or bramah_ready == 0 unless bramah_is_spare == 1 or bramah_has_master == 0 unless bramah_is_spare == 1
        for: 1m
        annotations:
          summary: Replica {{ $labels.replica }} of cell {{ $labels.cell }} is running but not ready.
          description: The replica's /readyz endpoint reports the reason.
      - alert: BramahOverloaded
        expr: rate(bramah_overload_seconds_total[5m]) > 0.5
        for: 5m
        annotations:
          summary: The master of cell {{ $labels.cell }} is overloaded most of the time.
          description: Calls are slow, and dead clients keep their locks for as long as a call waits. Add proxies or processors.
      - alert: BramahDiskHangs
        expr: bramah_disk_busy_seconds > 5
        annotations:
          summary: A write to the disk of replica {{ $labels.replica }} of cell {{ $labels.cell }} has not finished for over 5 s.
          description: Check the disk. If this replica is the master, stop it so that another one takes over.
      - alert: BramahDiskNearlyFull
        expr: bramah_disk_free_bytes < 0.1 * bramah_disk_size_bytes or bramah_disk_lacks_room == 1
        for: 5m
        annotations:
          summary: The disk of replica {{ $labels.replica }} of cell {{ $labels.cell }} is nearly full.
          description: Free disk space, but not in the data directory. A replica with a full disk waits and resumes automatically.
      - alert: BramahCellNearlyFull
        expr: max by (job, namespace, cell) (bramah_state_bytes / bramah_state_limit_bytes) > 0.8
        for: 5m
        annotations:
          summary: The state of cell {{ $labels.cell }} is near its limit, at which no file can be created or enlarged.
          description: Remove files. If `bramah status` shows a limit below 1 GiB, more room on the replicas' volumes raises it.
      - alert: BramahClientCertificateEnds
        expr: min by (job, namespace, cell, principal) (bramah_client_certificate_end_timestamp_seconds) > 0
        annotations:
          summary: The certificate of {{ $labels.principal }}, a client of cell {{ $labels.cell }}, is due for renewal.
          description: Run `bramah cert principal CA {{ $labels.principal }} --out DIR --renew` and copy DIR to the client.
      - alert: BramahCertificateEnds
        expr: bramah_certificate_due_timestamp_seconds - time() < 0
        annotations:
          summary: The certificate chain of replica {{ $labels.replica }} of cell {{ $labels.cell }} is due for renewal.
          description: Run `bramah cert replica CA --id {{ $labels.replica }} --out DIR --renew` and copy DIR to the replica.
      - alert: BramahCertificateFilesRejected
        expr: bramah_certificate_files_rejected == 1
        for: 5m
        annotations:
          summary: Replica {{ $labels.replica }} of cell {{ $labels.cell }} cannot use its new certificate files, or is revoked.
          description: "`bramah cert check` reports the reason. Correct the files before the replica restarts."
      - alert: BramahWritesHeldUp
        expr: max_over_time(bramah_write_held_seconds[5m]) > 5
        annotations:
          summary: Clients of cell {{ $labels.cell }} are delaying writes.
          description: "`bramah sessions list --holding-up` lists their sessions, and `bramah sessions end ID` ends one."
