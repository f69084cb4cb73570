apiVersion: batch/v1
kind: Job
metadata:
  name: raftworks-merge
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      securityContext:
        fsGroup: 65534
      containers:
        - name: merge
          image: raftworks:0.2.0 # Replace with the image in your registry.
          workingDir: /results
          env:
            - { name: SEEDS, value: "0..100000000" }
          command:
            - sh
            - -c
            - raftworks merge part-*.jsonl --seeds "$SEEDS"
          volumeMounts:
            - { name: results, mountPath: /results }
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: raftworks-results
