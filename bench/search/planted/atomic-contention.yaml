# Most commands are lost on the way to their coordinator, so several coordinators compete for a key.
# Slow accepts keep their rounds open. The search generates further faults.
name: competing coordinators
duration: 1500ms
realistic: false
cluster:
  nodes: 3
  membership: { protocol: lifeguard }
  ring: { policy: operator, pending: slot, streamFrom: replaced, epochCheck: on }
  replication:
    atomic: true
    clock: hybrid
    timeout: 200ms
    offerRetry: 50ms
    readRepair: async
network: { latency: { distribution: exponential, floor: 1ms, mean: 2ms } }
faults:
  - { at: 0s, link: { messages: [keyCommand], loss: 70%, for: 1500ms } }
  - { at: 0s, link: { messages: [keyPrepare], loss: 40%, for: 1500ms } }
  - at: 0s
    link:
      messages: [keyAccept]
      latency: { distribution: exponential, floor: 1ms, mean: 25ms }
      for: 1500ms
  - at: 0s
    link:
      messages: [replicaRequest]
      latency: { distribution: exponential, floor: 1ms, mean: 10ms }
      for: 1500ms
workload:
  clients: 8
  thinkTime: 5ms
  keys: 1
  mix: { read: 45%, put: 15%, delete: 10%, setIfAbsent: 10%, compareAndSet: 10%, increment: 10% }
  timeout: 300ms
expect: [linearizable]
