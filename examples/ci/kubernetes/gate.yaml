# Runs a gate as an Indexed Job, one shard per pod. Set LOCK below to the lock that you
# test: the path of its file in the image, or its name in your own program. Until then the
# job fails with a usage error. The image needs that lock, the holdfast binary and a shell.
# Build it from your copy of holdfast (packages/image/Dockerfile is a base), push it to your
# registry, and replace REGISTRY and VERSION here and in merge.yaml.
#
# When the job ends, merge.yaml merges the results from a volume that all pods share and
# that outlives the job. Each result carries the job's uid, so that merge.yaml can reject
# older ones. To rerun the gate, delete the job and apply this file again.
#
# Exit codes 10 (new finding) and 64 (usage error) fail the job without a retry. 11
# (unknown) fails its shard immediately, because a retry would give the same result. 12
# (harness error) is retried.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: holdfast-results
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 1Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: holdfast-gate
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  backoffLimitPerIndex: 2
  podFailurePolicy:
    rules:
      - action: FailJob
        onExitCodes:
          containerName: gate
          operator: In
          values: [10, 64]
      - action: FailIndex
        onExitCodes:
          containerName: gate
          operator: In
          values: [11]
      - action: Ignore # the node was drained, which is unrelated to the lock
        onPodConditions:
          - type: DisruptionTarget
      - action: Count
        onExitCodes:
          containerName: gate
          operator: In
          values: [12]
  template:
    spec:
      restartPolicy: Never # required by a pod failure policy
      containers:
        - name: gate
          image: REGISTRY/holdfast:VERSION
          # The index counts from 0, and shards from 1.
          command: [/bin/sh, -c]
          args:
            - >-
              exec holdfast gate --lock "$LOCK"
              --shard "$((JOB_COMPLETION_INDEX + 1))/4" --run-id "$GATE_RUN"
              --out /tmp/runs -o "/results/shard-$((JOB_COMPLETION_INDEX + 1)).json"
          env:
            - name: GATE_RUN
              valueFrom:
                fieldRef: # the job's uid, which all its pods share
                  fieldPath: metadata.labels['batch.kubernetes.io/controller-uid']
            - name: LOCK
              value: ""
          resources:
            requests:
              cpu: "1"
              memory: 512Mi
          volumeMounts:
            - name: results
              mountPath: /results
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: holdfast-results
