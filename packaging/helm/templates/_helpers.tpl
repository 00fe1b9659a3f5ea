{{- define "bramah.check" }}
{{- if not (has (toString .Values.replicas) (list "1" "3" "5" "7")) }}
{{- fail (printf "replicas is %v, but a cell needs an odd number from 1 to 7; set replicas=3 to survive one failure, or 5 for two" .Values.replicas) }}
{{- end }}
{{- if not (and (kindIs "slice" .Values.operators) .Values.operators) }}
{{- fail "operators lists nobody; name the principal of operatorSecret, as in --set 'operators={ops}'" }}
{{- end }}
{{- if not (regexMatch "^([0-9.]+(ms|s|m|h))+$" (toString .Values.deadFor)) }}
{{- fail (printf "deadFor is '%v', which is no duration; write it with a unit, as in 2m" .Values.deadFor) }}
{{- end }}
{{- if .Values.tls }}
{{- /* Without a connection to a cluster, as in `helm template`, even the list of secrets is absent. */}}
{{- $connected := lookup "v1" "Secret" .Release.Namespace "" }}
{{- range $value, $command := dict "replicaSecret" "cert replica CA --any" "operatorSecret" "cert principal CA NAME" }}
{{- $name := get $.Values $value }}
{{- $remedy := printf "run 'bramah %s --out DIR' and 'kubectl create secret generic %s --from-file DIR'" $command ($name | default "SECRET") }}
{{- if not $name }}
{{- fail (printf "%s is not set; %s, and pass --set %s=SECRET" $value $remedy $value) }}
{{- else if and $connected (not (lookup "v1" "Secret" $.Release.Namespace $name)) }}
{{- fail (printf "the namespace %s has no secret %s; %s" $.Release.Namespace $name $remedy) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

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
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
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
