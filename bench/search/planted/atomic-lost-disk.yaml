# A node loses its disk while other replicas lag behind. The search generates further faults.
name: rounds during a rebuild
duration: 1500ms
realistic: false
cluster:
  nodes: 3
  membership: { protocol: lifeguard }
  storage: { kind: log, fsync: always }
  ring: { policy: operator, pending: slot, streamFrom: replaced, epochCheck: on }
  replication:
    atomic: true
    clock: hybrid
    timeout: 200ms
    offerRetry: 50ms
network: { latency: { distribution: exponential, floor: 1ms, mean: 2ms } }
faults:
  - { at: 0s, link: { messages: [keyAccept], loss: 50%, for: 1500ms } }
  - { at: 700ms, crash: { replica: primary, of: k1, restartAfter: 5ms, wipe: true } }
workload:
  clients: 6
  thinkTime: 10ms
  keys: 12
  mix: { read: 30%, put: 10%, increment: 60% }
  timeout: 300ms
expect: [linearizable]
