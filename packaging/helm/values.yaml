# docs/kubernetes.md explains the installation.

# The name in the certificates and in paths. Empty: the name of the release.
cell: ""
# 1, 3, 5 or 7. A later change adds or removes pods, but no members.
replicas: 3
# Empty: localhost/bramah with the chart's appVersion, as `make image` names it.
image: ""
# The names of secrets.
imagePullSecrets: []
storage:
  size: 1Gi
  # Empty: the cluster's default class.
  className: ""

# With false, nothing is encrypted or authenticated, and the secrets are not needed.
tls: true
# The secrets with the files of `bramah cert replica --any`, and with those of an operator's `bramah cert principal`.
replicaSecret: ""
operatorSecret: ""
# The principals that may back up and reconfigure a new cell. The watcher must be one: without TLS, it is the first.
operators: [ops]

# A member is replaced if it has not answered for so long, and its pod has come back empty.
deadFor: 2m
# 0: there is no port for ZooKeeper's clients.
zookeeperPort: 0
# With false, replicas share a node if there are too few.
separateNodes: false
clusterDomain: cluster.local
resources: {}
nodeSelector: {}
tolerations: []
# Further options of `bramah server`, such as --lease=20s.
extraArgs: []
# With true, the pods mount their volumes but run no replicas, as a restore needs.
paused: false
# The one revision of the release that is applied even if that may stop the cell.
forceRevision: 0
