# A three-node cluster. See "Kubernetes" in docs/operations/deploy.md, which says how to create the
# image and the secret, and how far this file has been tested.
apiVersion: v1
kind: Service
metadata:
  name: ringsim-peers
spec:
  clusterIP: None
  # A pod becomes ready only after it has joined, so its peers must be able to find it before that.
  publishNotReadyAddresses: true
  selector: { app: ringsim }
  ports: [{ name: resp, port: 7000 }]
---
# The address for clients. It includes only healthy nodes.
apiVersion: v1
kind: Service
metadata:
  name: ringsim
spec:
  selector: { app: ringsim }
  ports: [{ name: resp, port: 7000 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ringsim
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: ringsim }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ringsim
spec:
  serviceName: ringsim-peers
  replicas: 3
  # The first pod cannot become ready alone, so ordered startup would never start the second.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: ringsim }
  template:
    metadata:
      labels: { app: ringsim }
    spec:
      # The hook's 600 s, its last request, and the 15 s in which a node stops.
      terminationGracePeriodSeconds: 630
      # A node that hangs in a system call kills itself, which process 1 cannot do.
      shareProcessNamespace: true
      securityContext: { runAsUser: 1000, runAsNonRoot: true, fsGroup: 1000 }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: ringsim }
      containers:
        - name: ringsim
          image: ringsim
          imagePullPolicy: IfNotPresent
          args:
            - --node-id=$(POD_NAME)
            - --host=0.0.0.0
            - --port=7000
            - --advertise=$(POD_NAME).ringsim-peers:7000
            - --data-dir=/data/node
            - --password-file=/secrets/password
            - --secret-file=/secrets/secret
            # Unless the pod network is encrypted or trusted, replace this flag with those for TLS.
            - --allow-plaintext
            - --bootstrap-expect=3
            # Naming the first pod prevents a second cluster when DNS hides some of the pods.
            - --join=ringsim-peers:7000,ringsim-0.ringsim-peers:7000
            - --metrics-addr=0.0.0.0:9000
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            # The heap size sets the node's memory limit. Keep it at half of the container's memory.
            - { name: NODE_OPTIONS, value: --max-old-space-size=1024 }
          # There is no CPU limit, because a throttled node delays its heartbeats.
          resources:
            requests: { cpu: '1', memory: 2Gi }
            limits: { memory: 2Gi }
          ports:
            - { name: resp, containerPort: 7000 }
            - { name: metrics, containerPort: 9000 }
          # There is no liveness probe, because restarting a node does not fix a failed health check,
          # and a node that hangs ends by itself.
          readinessProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 5
          # A rolling update does not wait for every unready pod, so a node waits until no key
          # needs it for a quorum. After 600 s, it stops anyway.
          lifecycle:
            preStop:
              exec:
                command:
                  - node
                  - --input-type=module
                  - --eval
                  - |
                    import { setTimeout } from 'node:timers/promises';
                    const deadline = Date.now() + 600_000;
                    async function ask() {
                      try {
                        const signal = AbortSignal.timeout(10_000);
                        const answer = await fetch('http://127.0.0.1:9000/may-stop', { signal });
                        return { ok: answer.ok, isFinal: answer.status < 500, reason: await answer.text() };
                      } catch (error) {
                        // A slow node may still be needed, but one that does not listen serves nobody.
                        const isFinal = error.cause?.code === 'ECONNREFUSED';
                        return { ok: false, isFinal, reason: (error.cause ?? error).message };
                      }
                    }
                    for (;;) {
                      const { ok, isFinal, reason } = await ask();
                      if (ok) break;
                      if (isFinal || Date.now() > deadline) throw new Error(reason);
                      await setTimeout(1000);
                    }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secrets, mountPath: /secrets, readOnly: true }
      volumes:
        - name: secrets
          secret: { secretName: ringsim }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
