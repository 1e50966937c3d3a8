# Merges the results of gate.yaml and exits with the gate's exit code. A shard that is
# missing, for example because another shard failed the job, counts as unknown, never as
# passed. Results of an older job are rejected. GATE_RUN is the uid of the job to merge:
#
#   kubectl set env --local -f merge.yaml -o yaml \
#     GATE_RUN="$(kubectl get job holdfast-gate -o jsonpath='{.metadata.uid}')" | kubectl create -f -
apiVersion: batch/v1
kind: Job
metadata:
  name: holdfast-merge
spec:
  backoffLimit: 2
  podFailurePolicy:
    rules:
      - action: FailJob
        onExitCodes:
          containerName: merge
          operator: In
          values: [10, 11, 64]
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: merge
          image: REGISTRY/holdfast:VERSION
          command: [/bin/sh, -c]
          args:
            - >-
              exec holdfast merge /results/shard-*.json --run-id "$GATE_RUN"
              -o /results/gate.json --junit /results/gate.xml
          env:
            - name: GATE_RUN
              value: "" # and nothing is merged
          volumeMounts:
            - name: results
              mountPath: /results
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: holdfast-results
