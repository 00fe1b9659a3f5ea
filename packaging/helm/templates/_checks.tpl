{{- define "bramah.check" }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" .Release.Name) }}
{{- fail "the release's name cannot name its pods; choose up to 52 letters, digits and hyphens, beginning with a letter" }}
{{- end }}
{{- if not (has (toString .Values.replicas) (list "1" "3" "5" "7")) }}
{{- fail (printf "replicas is %v, but a cell needs an odd number from 1 to 7; set replicas=3 to survive one failure, or 5 for two" .Values.replicas) }}
{{- end }}
{{- if not (and (kindIs "slice" .Values.operators) (compact .Values.operators)) }}
{{- fail "operators lists nobody; name the principal of operatorSecret, as in --set 'operators={ops}'" }}
{{- end }}
{{- if not (regexMatch "^[1-9][0-9.]* ?[a-zA-Z]" (toString .Values.deadFor)) }}
{{- fail (printf "deadFor is '%v', which is no duration; write it with a unit, as in 2m" .Values.deadFor) }}
{{- end }}
{{- if has (int .Values.zookeeperPort) (list 7000 9700) }}
{{- fail "zookeeperPort is a port that the replicas already use; choose another one, such as 2181" }}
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

{{- /* Refuses an upgrade that would cost a running cell its quorum. */}}
{{- define "bramah.checkUpgrade" }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- if and $set (not .Values.paused) (ne (int .Values.forceRevision) .Release.Revision) }}
{{- $count := int $set.spec.replicas }}
{{- $force := printf "or go on regardless with --set forceRevision=%d" .Release.Revision }}
{{- $ready := list }}
{{- range $index := untilStep 1 (int (add1 $count)) 1 }}
{{- $name := printf "%s-%d" $.Release.Name $index }}
{{- range dig "status" "conditions" list (lookup "v1" "Pod" $.Release.Namespace $name) }}
{{- if and (eq .type "Ready") (eq .status "True") }}
{{- $ready = append $ready $index }}
{{- if gt $index (int $.Values.replicas) }}
{{- fail (printf "%s is still a member; run 'bramah members remove' for it and wait until it is unready, %s" $name $force) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- /* Kubernetes restarts the last pod first, and does not wait for the pods before it. */}}
{{- if and (eq (len $ready) (int (add1 (div $count 2)))) (ne (len $ready) (last $ready | default 0)) }}
{{- fail (printf "only the pods %v are ready, so a restart would stop the cell; wait for the others, %s" $ready $force) }}
{{- end }}
{{- end }}
{{- end }}
