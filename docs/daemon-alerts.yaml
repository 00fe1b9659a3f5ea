# Prometheus alerting rules; see docs/metrics.md for the setup.
groups:
  - name: bramah-daemons
    rules:
      - alert: BramahDaemonDown
        expr: up{job="bramah-daemons"} == 0
        for: 1m
        annotations:
          summary: The daemon at {{ $labels.instance }} does not respond to Prometheus.
          description: Start it, or see its log.
      - alert: BramahDaemonNotReady
        expr: bramah_daemon_ready == 0
        for: 1m
        annotations:
          summary: The daemon at {{ $labels.instance }} makes no progress.
          description: Its /readyz endpoint reports the reason.
      - alert: BramahDaemonCertificateEnds
        expr: bramah_daemon_certificate_due_timestamp_seconds - time() < 0
        annotations:
          summary: The certificate chain in {{ $labels.directory }} at {{ $labels.instance }} is due for renewal.
          description: Renew it with `bramah cert principal --renew` or `bramah cert proxy --renew`.
      - alert: BramahDnsLostAccess
        expr: delta(bramah_dns_unreadable[1h]) > 0
        annotations:
          summary: The DNS server at {{ $labels.instance }} may no longer read some of its files, and denies their names.
          description: Run `bramah dns check` as its principal, and correct the ACLs if that is a mistake.
      - alert: BramahDnsBadFiles
        expr: bramah_dns_bad_files > 0
        for: 5m
        annotations:
          summary: The DNS server at {{ $labels.instance }} ignores changes to files with bad lines.
          description: Run `bramah dns check`, and correct the lines that it lists.
      - alert: BramahMirrorBehind
        expr: time() - bramah_mirror_equal_timestamp_seconds > 600 unless bramah_mirror_standby == 1
        for: 5m
        annotations:
          summary: The copy of the mirror at {{ $labels.instance }} has not been equal for 10 minutes.
          description: See its log. Raise this limit if --rescan is longer.
      - alert: BramahNoSpare
        expr: bramah_watch_spares == 0 unless bramah_watch_rejoining > 0
        for: 15m
        annotations:
          summary: The watcher at {{ $labels.instance }} has no spare to replace a dead member with.
          description: Start `bramah server --join` on an empty directory at a listed address.
