apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: raftworks-results
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 5Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: raftworks-fuzz
spec:
  completionMode: Indexed
  completions: 100
  parallelism: 20
  backoffLimit: 100
  template:
    spec:
      restartPolicy: OnFailure
      securityContext:
        fsGroup: 65534
      containers:
        - name: fuzz
          image: raftworks:0.2.0 # Replace with the image in your registry.
          workingDir: /results
          env:
            - { name: SEEDS_PER_TASK, value: "1000000" }
            - { name: FUZZ_OPTIONS, value: "" }
          command:
            - sh
            - -c
            # Exit status 1 means that the fuzzer found a bug, which is no reason to retry.
            - |
              from=$((JOB_COMPLETION_INDEX * SEEDS_PER_TASK))
              raftworks fuzz $FUZZ_OPTIONS --threads 4 \
                --seeds "$from..$((from + SEEDS_PER_TASK))" \
                --json-lines "part-$JOB_COMPLETION_INDEX.jsonl" --resume || [ $? = 1 ]
          resources:
            requests:
              cpu: "4"
          volumeMounts:
            - { name: results, mountPath: /results }
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: raftworks-results
