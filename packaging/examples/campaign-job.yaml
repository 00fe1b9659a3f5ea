# A campaign as an indexed Job, with one pod for each shard. See "On Kubernetes" in docs/simulator.md.
apiVersion: batch/v1
kind: Job
metadata: {name: seeds}
spec:
  completionMode: Indexed
  completions: 3
  parallelism: 3
  backoffLimitPerIndex: 2
  # A violation or a usage error would only repeat.
  podFailurePolicy: {rules: [{action: FailIndex, onExitCodes: {operator: In, values: [1, 64]}}]}
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, fsGroup: 65532}
      volumes: [{name: results, persistentVolumeClaim: {claimName: results}}]
      containers:
        - name: shard
          image: localhost/bramah:0.8
          args: [sim, run, --seeds=0..30, --jobs=1, --out=/results/run, "--shard=$(JOB_COMPLETION_INDEX)/3"]
          volumeMounts: [{name: results, mountPath: /results}]
