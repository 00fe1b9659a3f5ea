{{- include "bramah.check" . }}
{{- $labels := include "bramah.labels" (list . "watcher") }}
{{- $name := print .Release.Name "-watcher" | quote }}
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ $name }}, labels: {{ $labels }}}
data:
  # These are names, because the cell records a spare as it is listed, and a pod's address changes at each start.
  spares: {{ include "bramah.endpoints" . | replace "," "\n" | quote }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ $name }}, labels: {{ $labels }}}
spec:
  selector: {matchLabels: {{ $labels }}}
  strategy: {type: Recreate}
  template:
    metadata: {labels: {{ $labels }}}
    spec:
      {{- include "bramah.pod" . | nindent 6 }}
      volumes:
        - {name: spares, configMap: {name: {{ $name }}}}
        {{- if .Values.tls }}
        - {name: tls, secret: {secretName: {{ quote .Values.operatorSecret }}, defaultMode: 0400}}
        {{- end }}
      containers:
        - name: watcher
          {{- include "bramah.container" . | nindent 10 }}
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
          volumeMounts:
            - {name: spares, mountPath: /spares}
            {{- if .Values.tls }}
            - {name: tls, mountPath: /tls, readOnly: true}
            {{- end }}
