{{- define "bramah.domain" }}{{ .Release.Name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}{{ end }}

{{- /* The endpoints of the pods, separated by commas. */}}
{{- define "bramah.endpoints" }}
{{- range $i := until (int .Values.replicas) }}
{{- if $i }},{{ end }}{{ $.Release.Name }}-{{ add1 $i }}.{{ include "bramah.domain" $ }}:7000
{{- end }}
{{- end }}

{{- /* Takes a list of the context and the component. */}}
{{- define "bramah.labels" -}}
{app.kubernetes.io/name: bramah, app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}, app.kubernetes.io/component: {{ last . }}}
{{- end }}

{{- define "bramah.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
imagePullSecrets: [{{ range .Values.imagePullSecrets }}{name: {{ quote . }}}, {{ end }}]
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "bramah.container" -}}
image: {{ .Values.image | default (print "localhost/bramah:" .Chart.AppVersion) | quote }}
securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
readinessProbe: {httpGet: {path: /readyz, port: metrics}, periodSeconds: 2, timeoutSeconds: 3}
{{- end }}
