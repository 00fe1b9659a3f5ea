{{- /* After `helm upgrade --reuse-values`, a value that the former chart lacked is absent. All templates allow for that. */}}

{{- define "bramah.name" }}{{ .Values.fullnameOverride | default .Release.Name }}{{ end }}

{{- define "bramah.domain" }}{{ include "bramah.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}{{ end }}

{{- /* The endpoints of the pods are separated by commas. */}}
{{- define "bramah.endpoints" }}
{{- range $i := until (int .Values.replicas) }}
{{- if $i }},{{ end }}{{ include "bramah.name" $ }}-{{ add1 $i }}.{{ include "bramah.domain" $ }}:7000
{{- end }}
{{- end }}

{{- /* This prints a string as it is, and a number without an exponent. */}}
{{- define "bramah.text" }}{{ kindIs "string" . | ternary . (toJson .) }}{{ end }}

{{- /* This merges a list of maps, of which the last wins. Values become strings, because `--set port=9700` gives a number. */}}
{{- define "bramah.strings" }}
{{- $all := dict }}
{{- range $map := . }}
{{- range $key, $value := $map }}
{{- if not (kindIs "invalid" $value) }}{{ $_ := set $all $key (include "bramah.text" $value) }}{{ end }}
{{- end }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{- /* The argument is a list of the context and the component. */}}
{{- define "bramah.selector" }}
{{- $name := include "bramah.name" (first .) }}
{{- toJson (dict "app.kubernetes.io/name" "bramah" "app.kubernetes.io/instance" $name "app.kubernetes.io/component" (last .)) }}
{{- end }}

{{- /* The argument has the context as `root` and the `component`. It may have a `name`, `labels` and `annotations`. */}}
{{- define "bramah.metadata" }}
{{- $selector := include "bramah.selector" (list .root .component) | fromJson }}
{{- $labels := include "bramah.strings" (list .root.Values.commonLabels .labels $selector) | fromJson }}
{{- $annotations := include "bramah.strings" (list .root.Values.commonAnnotations .annotations) | fromJson }}
{{- $metadata := merge (dict "labels" $labels) (pick . "name") }}
{{- with $annotations }}{{ $_ := set $metadata "annotations" . }}{{ end }}
{{- toJson $metadata }}
{{- end }}

{{- /* The argument is a list of the context and the chart's options. Those that extraArgs names are left out. */}}
{{- define "bramah.options" }}
{{- $extra := list }}
{{- $named := list }}
{{- range (first .).Values.extraArgs }}
{{- $argument := regexReplaceAll "^(--[-a-z]+) +" (include "bramah.text" .) "${1}=" }}
{{- $extra = append $extra $argument }}
{{- $named = append $named (splitList "=" $argument | first) }}
{{- end }}
{{- $kept := list }}
{{- range last . }}
{{- if not (has (splitList "=" . | first) $named) }}{{ $kept = append $kept . }}{{ end }}
{{- end }}
{{- toYaml (concat $kept $extra) }}
{{- end }}

{{- define "bramah.members" }}
{{- $members := list }}
{{- range $i, $endpoint := splitList "," (include "bramah.endpoints" .) }}
{{- $members = append $members (printf "%d=%s" (add1 $i) $endpoint) }}
{{- end }}
{{- join "," $members }}
{{- end }}
