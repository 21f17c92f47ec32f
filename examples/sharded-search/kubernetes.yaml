# Searches scenario.yaml on Kubernetes 1.29 or later. In both Jobs, name an image whose working
# directory holds your project and its node_modules.
#
#   kubectl apply -f kubernetes.yaml
#   kubectl get jobs --watch          # until search-shards is complete or has failed
#   kubectl patch job/search-merge --patch '{"spec": {"suspend": false}}'
#   kubectl logs --follow job/search-merge          # once its pod has started
#
# Before the next search, `kubectl delete -f kubernetes.yaml` removes the Jobs and their results.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: search-results
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: { storage: 1Gi }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: search-shards
spec:
  completionMode: Indexed
  # Keep these two equal to SHARDS.
  completions: 3
  parallelism: 3
  # A shard that finds a failure must neither run again nor stop the others.
  backoffLimitPerIndex: 0
  # A shard that was evicted does run again.
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget, status: 'True' }]
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: shard
          image: registry.example.com/my-project:1
          env:
            - { name: SCENARIO, value: scenario.yaml }
            - { name: SEEDS, value: '3000' }
            - { name: SHARDS, value: '3' }
          command:
            - sh
            - -c
            - |
              shard=$((JOB_COMPLETION_INDEX + 1))
              exec node_modules/.bin/ringsim search "$SCENARIO" --faults --seeds "$SEEDS" --jobs 2 \
                --shard "$shard/$SHARDS" --no-shrink --out "/results/shards/$shard.json"
          resources:
            requests: { cpu: 2, memory: 2Gi }
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: search-results }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: search-merge
spec:
  # A Job cannot depend on another, so this one waits until you resume it.
  suspend: true
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: merge
          image: registry.example.com/my-project:1
          command:
            - sh
            - -c
            - |
              trap 'test ! -d shrunk || cp -r shrunk /results' EXIT
              node_modules/.bin/ringsim search --merge /results/shards/*.json
          resources:
            requests: { cpu: 1, memory: 2Gi }
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: search-results }
