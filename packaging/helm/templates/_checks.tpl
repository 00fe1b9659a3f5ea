{{- define "bramah.check" }}
{{- $prefix := include "bramah.name" . }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $prefix) }}
{{- fail (printf "%s cannot name pods; choose up to 52 letters, digits and hyphens, beginning with a letter" $prefix) }}
{{- end }}
{{- if not (has (toString .Values.replicas) (list "1" "3" "5" "7")) }}
{{- $remedy := "set replicas=3 to survive one failure, or 5 for two" }}
{{- fail (printf "replicas is %v, but a cell needs an odd number from 1 to 7; %s" .Values.replicas $remedy) }}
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
{{- range $option, $port := dict "--listen" "7000" "--metrics" "9700" }}
{{- with regexFind (print $option "[= ]+[^ ]*") (join " " $.Values.extraArgs) }}
{{- if not (hasSuffix (print ":" $port) .) }}
{{- fail (printf "extraArgs has '%s', but the chart's service and probes use port %s; keep that port" . $port) }}
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.tls }}
{{- /* A parent chart may create the secrets. Without a cluster, as in `helm template`, even the list of secrets is absent. */}}
{{- $mustExist := and .Chart.IsRoot (lookup "v1" "Secret" .Release.Namespace "") }}
{{- range $value, $command := dict "replicaSecret" "cert replica CA --any" "operatorSecret" "cert principal CA NAME" }}
{{- $name := get $.Values $value }}
{{- $create := printf "kubectl create secret generic %s --from-file DIR" ($name | default "SECRET") }}
{{- $remedy := printf "run 'bramah %s --out DIR' and '%s'" $command $create }}
{{- if not $name }}
{{- fail (printf "%s is not set; %s, and pass --set %s=SECRET" $value $remedy $value) }}
{{- else if and $mustExist (not (lookup "v1" "Secret" $.Release.Namespace $name)) }}
{{- fail (printf "the namespace %s has no secret %s; %s" $.Release.Namespace $name $remedy) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* This refuses an installation that leaves out volumes of a former cell, because its pods could found a second cell. */}}
{{- define "bramah.checkClaims" }}
{{- $name := include "bramah.name" . }}
{{- if not (or (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) (eq (int .Values.forceRevision) .Release.Revision)) }}
{{- range $index := untilStep 7 (int .Values.replicas) -1 }}
{{- $claim := printf "data-%s-%d" $name $index }}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim }}
{{- $size := add1 (mul 2 (div $index 2)) }}
{{- $remedy := printf "set replicas=%d to resume that cell, or delete the claim if it is no member's" $size }}
{{- fail (printf "the claim %s of a former cell lies beyond replicas=%v; %s" $claim $.Values.replicas $remedy) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* This refuses an upgrade that would cost a running cell its quorum, or delete the pod of a member. */}}
{{- define "bramah.checkUpgrade" }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "bramah.name" .) }}
{{- if and $set (not .Values.paused) (ne (int .Values.forceRevision) .Release.Revision) }}
{{- $count := int $set.spec.replicas }}
{{- $wanted := int .Values.replicas }}
{{- $force := printf "or go on regardless with --set forceRevision=%d" .Release.Revision }}
{{- $ready := list }}
{{- range $index := untilStep 1 (int (add1 $count)) 1 }}
{{- $name := printf "%s-%d" $set.metadata.name $index }}
{{- range dig "status" "conditions" list (lookup "v1" "Pod" $.Release.Namespace $name) }}
{{- if and (eq .type "Ready") (eq .status "True") }}
{{- $ready = append $ready $index }}
{{- if gt $index $wanted }}
{{- fail (printf "%s is still a member; run 'bramah members remove' for it and wait until it is unready, %s" $name $force) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- /* In a cell without a quorum, members are unready too. */}}
{{- if and (lt $wanted $count) (lt (len $ready) $wanted) }}
{{- fail (printf "a pod that would remain is unready, so those to delete may be members; wait until it is ready, %s" $force) }}
{{- end }}
{{- /* Kubernetes restarts the last pod first, and does not wait for the pods before it. */}}
{{- if and (eq (len $ready) (int (add1 (div $count 2)))) (ne (len $ready) (last $ready | default 0)) }}
{{- fail (printf "only the pods %v are ready, so a restart would stop the cell; wait for the others, %s" $ready $force) }}
{{- end }}
{{- $plaintext := not (contains "\"--tls" (toJson (first $set.spec.template.spec.containers).args)) }}
{{- if and $ready $plaintext .Values.tls (gt $count 1) }}
{{- with lookup "v1" "Secret" .Release.Namespace .Values.replicaSecret }}
{{- if ne (dig "data" "mode" "" . | b64dec | trim | lower) "accept" }}
{{- fail (printf "the replicas run without TLS; add a file 'mode' that says 'accept' to %s, %s" .metadata.name $force) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
