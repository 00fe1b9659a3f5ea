{{- if (.Values.serviceAccount).create }}
apiVersion: v1
kind: ServiceAccount
metadata: {{ include "bramah.metadata" (dict "root" . "component" "account" "name" (include "bramah.serviceAccount" .)
  "annotations" .Values.serviceAccount.annotations) }}
{{- end }}
