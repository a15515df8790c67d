# One sweep over a Kubernetes indexed Job. It needs an image with the sinkproof package and a
# ReadWriteMany volume that holds orders.json. When the Job is complete, get the verdict with
# `sinkproof merge shard-*.json` on that volume.
apiVersion: batch/v1
kind: Job
metadata:
  name: sinkproof
spec:
  completionMode: Indexed
  completions: 8 # the N of --shard auto/N
  parallelism: 8
  backoffLimit: 8
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: sweep
          image: sinkproof:0.11.0
          workingDir: /sweep
          command: [sh, -c]
          # Status 1 is a result, which merge reports. A retry would only repeat it.
          args:
            - >-
              sinkproof run orders.json --seeds 1-100000000 --shard auto/8 --jobs 2
              --json "shard-$JOB_COMPLETION_INDEX.json" --out "failures-$JOB_COMPLETION_INDEX"
              || [ $? -eq 1 ]
          resources:
            requests: {cpu: "2", memory: 512Mi}
          volumeMounts:
            - {name: sweep, mountPath: /sweep}
      volumes:
        - name: sweep
          persistentVolumeClaim:
            claimName: sinkproof-sweep
