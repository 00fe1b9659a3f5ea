{{- define "bramah.watcher" }}
livenessProbe: {httpGet: {path: /livez, port: metrics}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
ports: [{name: metrics, containerPort: 9700}]
args: [members, watch, --spares=/spares/spares, --dead-for={{ .Values.deadFor }}, "--metrics=0.0.0.0:9700", --plaintext]
# Commands that `kubectl exec` runs here inherit these.
env:
  - {name: BRAMAH_ENDPOINTS, value: {{ include "bramah.endpoints" . | quote }}}
  {{- if .Values.tls }}
  - {name: BRAMAH_TLS, value: /tls}
  {{- else }}
  - {name: BRAMAH_PRINCIPAL, value: {{ first .Values.operators | quote }}}
  - {name: BRAMAH_PLAINTEXT, value: "1"}
  {{- end }}
volumes:
  - {name: spares, configMap: {name: {{ include "bramah.name" . }}-watcher}}
  {{- if .Values.tls }}
  - {name: tls, secret: {secretName: {{ quote .Values.operatorSecret }}, defaultMode: 0400}}
  {{- end }}
volumeMounts:
  - {name: spares, mountPath: /spares}
  {{- if .Values.tls }}
  - {name: tls, mountPath: /tls, readOnly: true}
  {{- end }}
{{- end }}

{{- include "bramah.check" . }}
{{- $object := dict "root" . "component" "watcher" "name" (print (include "bramah.name" .) "-watcher") }}
apiVersion: v1
kind: ConfigMap
metadata: {{ include "bramah.metadata" $object }}
data:
  # These are names, because the cell records a spare as it is listed, and a pod's address changes at each start.
  spares: {{ include "bramah.endpoints" . | replace "," "\n" | quote }}
  # The value of --members, for a restore.
  members: {{ include "bramah.members" . | quote }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{ include "bramah.metadata" $object }}
spec:
  selector: {matchLabels: {{ include "bramah.selector" (list . "watcher") }}}
  strategy: {type: Recreate}
  template:
    {{- include "bramah.podTemplate" (dict "root" . "component" "watcher" "own" (include "bramah.watcher" . | fromYaml)
      "affinity" .Values.affinity "resources" (.Values.watcherResources | default .Values.resources)) | nindent 4 }}
