{{- /*
The argument is a list of the chart's security context and the user's, in which null removes a field. The defaults are not in
values.yaml, because `--reuse-values` would not see them there.
*/}}
{{- define "bramah.securityContext" }}
{{- $context := first . }}
{{- range $field, $value := last . }}
{{- $_ := set $context $field $value }}
{{- if kindIs "invalid" $value }}{{ $_ := unset $context $field }}{{ end }}
{{- end }}
{{- dig "enabled" true $context | ternary (omit $context "enabled") dict | toJson }}
{{- end }}

{{- /* Every pod has these settings, even that of the hook. */}}
{{- define "bramah.basicPod" -}}
{{- $secrets := list }}
{{- range concat (.Values.imagePullSecrets | default list) ((.Values.global).imagePullSecrets | default list) }}
{{- $secrets = append $secrets (kindIs "string" . | ternary (dict "name" .) .) }}
{{- end }}
{{- $security := dict "runAsNonRoot" true "runAsUser" 65532 "runAsGroup" 65532 "fsGroup" 65532
  "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") -}}
automountServiceAccountToken: {{ .Values.automountServiceAccountToken | default false }}
enableServiceLinks: false
imagePullSecrets: {{ uniq $secrets | toJson }}
nodeSelector: {{ include "bramah.strings" (list .Values.nodeSelector) }}
tolerations: {{ toJson .Values.tolerations }}
securityContext: {{ include "bramah.securityContext" (list $security .Values.podSecurityContext) }}
{{- range $field, $value := pick .Values "priorityClassName" "runtimeClassName" "schedulerName" }}
{{- with $value }}
{{ $field }}: {{ quote . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "bramah.basicContainer" -}}
{{- $security := dict "readOnlyRootFilesystem" true "allowPrivilegeEscalation" false "capabilities" (dict "drop" (list "ALL")) -}}
image: {{ .Values.image | default (print "localhost/bramah:" .Chart.AppVersion) | quote }}
{{- with .Values.imagePullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
securityContext: {{ include "bramah.securityContext" (list $security .Values.containerSecurityContext) }}
{{- end }}

{{- define "bramah.serviceAccount" }}
{{- with .Values.serviceAccount }}
{{- if .name }}{{ .name }}{{ else if .create }}{{ include "bramah.name" $ }}{{ end }}
{{- end }}
{{- end }}

{{- /*
This is the pod template of the replicas and the watcher. Its argument has the context as `root`, the `component`, its `affinity`
and `resources`, and as `own` the chart's fields of the container, with its `volumes`.
*/}}
{{- define "bramah.podTemplate" -}}
{{- $values := .root.Values }}
{{- $selector := include "bramah.selector" (list .root .component) | fromJson }}
{{- $metadata := dict "root" .root "component" .component "labels" $values.podLabels "annotations" $values.podAnnotations -}}
metadata: {{ include "bramah.metadata" $metadata }}
spec:
  {{- include "bramah.basicPod" .root | nindent 2 }}
  {{- with include "bramah.serviceAccount" .root }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  {{- with .affinity }}
  affinity: {{ toJson . }}
  {{- end }}
  {{- with $values.topologySpreadConstraints }}
  topologySpreadConstraints:
    {{- range . }}
    - {{ merge (dict "labelSelector" (.labelSelector | default (dict "matchLabels" $selector))) . | toJson }}
    {{- end }}
  {{- end }}
  {{- range $field, $value := pick $values "dnsConfig" "hostAliases" "initContainers" }}
  {{- with $value }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  {{- if not (kindIs "invalid" $values.terminationGracePeriodSeconds) }}
  terminationGracePeriodSeconds: {{ int $values.terminationGracePeriodSeconds }}
  {{- end }}
  volumes: {{ concat (.own.volumes | default list) ($values.extraVolumes | default list) | toJson }}
  containers:
    - name: {{ .component }}
      {{- include "bramah.basicContainer" .root | nindent 6 }}
      {{- omit .own "volumes" "volumeMounts" "env" "livenessProbe" | toYaml | nindent 6 }}
      resources: {{ toJson .resources }}
      {{- $ready := dict "httpGet" (dict "path" "/readyz" "port" "metrics") "periodSeconds" 2 "timeoutSeconds" 3 }}
      {{- range $name, $own := dict "readinessProbe" $ready "livenessProbe" .own.livenessProbe }}
      {{- $given := get $values $name | default dict }}
      {{- if and $own (dig "enabled" true $given) }}
      {{- /* A probe may have only one handler. */}}
      {{- $base := pick $given "exec" "grpc" "tcpSocket" | empty | ternary $own (omit $own "httpGet") }}
      {{ $name }}: {{ omit (mergeOverwrite $base $given) "enabled" | toJson }}
      {{- end }}
      {{- end }}
      volumeMounts: {{ concat .own.volumeMounts ($values.extraVolumeMounts | default list) | toJson }}
      {{- with $values.extraEnvFrom }}
      envFrom: {{ toJson . }}
      {{- end }}
      {{- $named := list }}
      {{- range $values.extraEnvVars }}{{ $named = append $named .name }}{{ end }}
      env:
        {{- range .own.env }}
        {{- if not (has .name $named) }}
        - {{ toJson . }}
        {{- end }}
        {{- end }}
        {{- range $values.extraEnvVars }}
        - {{ hasKey . "value" | ternary (dict "name" .name "value" (include "bramah.text" .value)) . | toJson }}
        {{- end }}
    {{- range $values.sidecars }}
    - {{ toJson . }}
    {{- end }}
{{- end }}
