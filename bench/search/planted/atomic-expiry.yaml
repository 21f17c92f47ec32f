# A node with a fast clock reads keys that it does not replicate, so it is the first to see them
# expire. The search generates further faults.
name: expiry with a fast clock
duration: 1500ms
realistic: false
cluster:
  nodes: 4
  membership: { protocol: lifeguard }
  ring: { policy: operator, pending: slot, streamFrom: replaced, epochCheck: on }
  replication:
    atomic: true
    clock: hybrid
    timeout: 200ms
    offerRetry: 50ms
network: { latency: { distribution: exponential, floor: 1ms, mean: 2ms } }
faults:
  - { at: 100ms, clock: { noReplicaOf: k1, step: 60ms } }
workload:
  clients: 4
  thinkTime: 20ms
  keys: 1
  ttl: 80ms
  mix: { read: 90%, put: 5%, setIfAbsent: 3%, increment: 2% }
  timeout: 300ms
expect: [linearizable]
