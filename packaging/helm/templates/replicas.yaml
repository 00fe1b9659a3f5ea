{{- include "bramah.check" . }}
{{- include "bramah.checkUpgrade" . }}
{{- $labels := include "bramah.labels" (list . "replica") }}
{{- $members := list }}
{{- range $i, $endpoint := splitList "," (include "bramah.endpoints" .) }}
{{- $members = append $members (printf "%d=%s" (add1 $i) $endpoint) }}
{{- end }}
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name | quote }}, labels: {{ $labels }}}
spec:
  clusterIP: None
  # Replicas become ready only after they have reached each other.
  publishNotReadyAddresses: true
  selector: {{ $labels }}
  ports:
    - {name: cell, port: 7000}
    - {name: metrics, port: 9700}
    {{- with int .Values.zookeeperPort }}
    - {name: zookeeper, port: {{ . }}}
    {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: {{ .Release.Name | quote }}, labels: {{ $labels }}}
spec: {maxUnavailable: 1, selector: {matchLabels: {{ $labels }}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ .Release.Name | quote }}, labels: {{ $labels }}}
spec:
  serviceName: {{ .Release.Name | quote }}
  replicas: {{ .Values.replicas }}
  ordinals: {start: 1}
  podManagementPolicy: Parallel
  selector: {matchLabels: {{ $labels }}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ .Values.storage.size }}}}
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
  template:
    metadata: {labels: {{ $labels }}}
    spec:
      {{- include "bramah.pod" . | nindent 6 }}
      {{- $apart := printf "{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: %s}}" $labels }}
      affinity:
        podAntiAffinity:
          {{- if .Values.separateNodes }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ $apart }}]
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, podAffinityTerm: {{ $apart }}}]
          {{- end }}
      {{- if .Values.tls }}
      volumes: [{name: tls, secret: {secretName: {{ quote .Values.replicaSecret }}, defaultMode: 0400}}]
      {{- end }}
      containers:
        - name: replica
          {{- include "bramah.container" . | nindent 10 }}
          resources: {{ toJson .Values.resources }}
          ports: [{name: cell, containerPort: 7000}, {name: metrics, containerPort: 9700}]
          env: [{name: INDEX, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}]
          volumeMounts:
            - {name: data, mountPath: /data}
            {{- if .Values.tls }}
            - {name: tls, mountPath: /tls, readOnly: true}
            {{- end }}
          {{- if .Values.paused }}
          # The image has no sleep(1). This command waits for a script on its input, which never comes.
          args: [batch]
          stdin: true
          {{- else }}
          livenessProbe: {httpGet: {path: /livez, port: metrics}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 18}
          args:
            - server
            - {{ print "--cell=" (.Values.cell | default .Release.Name) | quote }}
            - --id=$(INDEX)
            - --members={{ join "," $members }}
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
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          {{- end }}
