{{- /*
A rollback renders no templates, so no check can refuse it. Helm does run the hooks of the revision to which it returns. Each
revision therefore publishes an objection to every size but its own, and its hook fails if there is one to its size. The hook
does not ask the cell, which may be down.
*/}}
{{- $name := print (include "bramah.name" .) "-rollback" }}
{{- $replicas := int .Values.replicas }}
apiVersion: v1
kind: ConfigMap
metadata: {{ include "bramah.metadata" (dict "root" . "component" "rollback" "name" $name) }}
data:
  {{- range list 1 3 5 7 }}
  to-{{ . }}: {{ eq . $replicas | ternary "" "refused" | quote }}
  {{- end }}
---
apiVersion: v1
kind: Pod
{{- /* Helm's error shows only the pod's name, so that name tells the cause and the remedy. */}}
{{- $pod := print $name "-would-resize-so-roll-back-to-the-current-revision" }}
{{- $hook := dict "helm.sh/hook" "pre-rollback" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded,hook-failed" }}
metadata: {{ include "bramah.metadata" (dict "root" . "component" "rollback" "name" $pod "labels" .Values.podLabels
  "annotations" (merge $hook (.Values.podAnnotations | default dict))) }}
spec:
  {{- include "bramah.basicPod" . | nindent 2 }}
  {{- /* An account that the chart creates may not exist until the rollback is over. */}}
  {{- if and (.Values.serviceAccount).name (not .Values.serviceAccount.create) }}
  serviceAccountName: {{ quote .Values.serviceAccount.name }}
  {{- end }}
  affinity: {{ pick (.Values.affinity | default dict) "nodeAffinity" | toJson }}
  restartPolicy: Never
  containers:
    - name: check
      {{- include "bramah.basicContainer" . | nindent 6 }}
      resources: {{ .Values.watcherResources | default .Values.resources | toJson }}
      # The image has no shell. This command does nothing, but fails if the variable is neither empty nor an output format.
      args: [server, --print-config]
      env: [{name: BRAMAH_OUTPUT, valueFrom: {configMapKeyRef: {name: {{ $name }}, key: to-{{ $replicas }}, optional: true}}}]
