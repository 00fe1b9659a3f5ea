# docs/kubernetes.md explains the installation.

# The name in the certificates and in paths. Empty: the name of the release.
cell: ""
# 1, 3, 5 or 7. A later change adds or removes pods, but no members.
replicas: 3
# Empty: localhost/bramah with the chart's appVersion, as `make image` names it.
image: ""
imagePullPolicy: ""
# The secrets of global.imagePullSecrets are added to these.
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
# With false, replicas share a node if there are too few. The loss of that node can then be the loss of the cell.
separateNodes: true
clusterDomain: cluster.local
# These are further options of `bramah server`, such as --lease=20s. Each replaces the chart's option of the same name.
extraArgs: []
# With true, the pods mount their volumes but run no replicas, as a restore needs.
paused: false
# The one revision of the release that is applied even if that may stop the cell.
forceRevision: 0

# A parent chart can name this value in the condition of its dependency.
enabled: true
# This replaces the release's name in the names of all objects. It cannot change later.
fullnameOverride: ""
commonLabels: {}
commonAnnotations: {}
service: {labels: {}, annotations: {}}

# The remaining values apply to the replicas and to the watcher.
podLabels: {}
podAnnotations: {}
resources: {}
# Unless this is empty, the watcher has it in place of resources.
watcherResources: {}
nodeSelector: {}
tolerations: []
affinity: {}
# A constraint without a labelSelector counts the pods of the same kind.
topologySpreadConstraints: []
priorityClassName: ""
runtimeClassName: ""
schedulerName: ""
# Each field replaces that of templates/_pods.tpl, and null removes it. With `enabled: false`, the context is empty.
podSecurityContext: {}
containerSecurityContext: {}
serviceAccount: {create: false, name: "", annotations: {}}
automountServiceAccountToken: false
terminationGracePeriodSeconds: 30
# Fields such as periodSeconds replace those of the chart's probes, and so does another handler. `enabled: false` removes a probe.
livenessProbe: {}
readinessProbe: {}
dnsConfig: {}
hostAliases: []
extraEnvVars: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
sidecars: []
