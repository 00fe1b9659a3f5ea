{{- define "bramah.serverOptions" }}
- server
- {{ print "--cell=" (.Values.cell | default .Release.Name) | quote }}
- --id=$(INDEX)
- --members={{ include "bramah.members" . }}
- {{ print "--operators=" (join "," (compact .Values.operators)) | quote }}
- --found-with=all
- --rejoin
- --dir=/data/replica
- --election-min=1s
- --listen=0.0.0.0:7000
- --metrics=0.0.0.0:9700
# With --tls, this opens only the port of the probes and metrics.
- --plaintext
{{- if .Values.tls }}
- --tls=/tls
{{- end }}
{{- with int .Values.zookeeperPort }}
- --zookeeper=0.0.0.0:{{ . }}
{{- end }}
{{- end }}

{{- define "bramah.replica" }}
ports: [{name: cell, containerPort: 7000}, {name: metrics, containerPort: 9700}]
env: [{name: INDEX, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}]
volumeMounts:
  - {name: data, mountPath: /data}
{{- if .Values.tls }}
  - {name: tls, mountPath: /tls, readOnly: true}
volumes: [{name: tls, secret: {secretName: {{ quote .Values.replicaSecret }}, defaultMode: 0400}}]
{{- end }}
{{- if .Values.paused }}
# The image has no sleep(1). This command waits for a script on its input, which never comes.
args: [batch]
stdin: true
{{- else }}
livenessProbe: {httpGet: {path: /livez, port: metrics}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 18}
args: {{- include "bramah.options" (list . (include "bramah.serverOptions" . | fromYamlArray)) | nindent 2 }}
{{- end }}
{{- end }}

{{- /* The rule that keeps replicas apart is added to the user's rules. */}}
{{- define "bramah.replicaAffinity" }}
{{- $selector := include "bramah.selector" (list . "replica") | fromJson }}
{{- $rule := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $selector) }}
{{- $kind := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- if not .Values.separateNodes }}
{{- $rule = dict "weight" 100 "podAffinityTerm" $rule }}
{{- $kind = "preferredDuringSchedulingIgnoredDuringExecution" }}
{{- end }}
{{- $affinity := .Values.affinity | default dict | deepCopy }}
{{- $apart := $affinity.podAntiAffinity | default dict }}
{{- $_ := set $apart $kind (append (get $apart $kind | default list) $rule) }}
{{- set $affinity "podAntiAffinity" $apart | toJson }}
{{- end }}

{{- include "bramah.check" . }}
{{- include "bramah.checkClaims" . }}
{{- include "bramah.checkUpgrade" . }}
{{- $name := include "bramah.name" . }}
{{- $object := dict "root" . "component" "replica" "name" $name }}
{{- $selector := include "bramah.selector" (list . "replica") }}
apiVersion: v1
kind: Service
metadata: {{ include "bramah.metadata" (merge dict (.Values.service | default dict) $object) }}
spec:
  clusterIP: None
  # Replicas become ready only after they have reached each other.
  publishNotReadyAddresses: true
  selector: {{ $selector }}
  ports:
    - {name: cell, port: 7000}
    - {name: metrics, port: 9700}
    {{- with int .Values.zookeeperPort }}
    - {name: zookeeper, port: {{ . }}}
    {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{ include "bramah.metadata" $object }}
spec: {maxUnavailable: 1, selector: {matchLabels: {{ $selector }}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{ include "bramah.metadata" $object }}
spec:
  serviceName: {{ quote $name }}
  replicas: {{ .Values.replicas }}
  ordinals: {start: 1}
  podManagementPolicy: Parallel
  selector: {matchLabels: {{ $selector }}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ .Values.storage.size }}}}
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
  template:
    {{- include "bramah.podTemplate" (dict "root" . "component" "replica" "own" (include "bramah.replica" . | fromYaml)
      "affinity" (include "bramah.replicaAffinity" . | fromJson) "resources" .Values.resources) | nindent 4 }}
