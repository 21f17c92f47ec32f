# Coordinators compete while a node repeatedly leaves and joins the ring. The search generates
# further faults.
name: rounds during ring changes
duration: 1500ms
realistic: false
cluster:
  nodes: 4
  membership: { protocol: lifeguard }
  storage: { kind: log, fsync: always }
  ring: { policy: operator, pending: slot, streamFrom: replaced, epochCheck: on }
  replication:
    atomic: true
    clock: hybrid
    timeout: 100ms
    offerRetry: 50ms
network: { latency: { distribution: exponential, floor: 1ms, mean: 2ms } }
faults:
  - { at: 0s, link: { messages: [keyCommand], loss: 50%, for: 1500ms } }
  - { at: 0s, link: { messages: [keyPrepare, keyAccept], loss: 30%, for: 1500ms } }
  - at: 0s
    link:
      messages: [ringState, streamKeys]
      latency: { distribution: exponential, floor: 1ms, mean: 40ms }
      for: 1500ms
  - { every: 400ms, from: 100ms, to: 1200ms, removeOwner: n2 }
  - { every: 400ms, from: 300ms, to: 1400ms, addOwner: n2 }
workload:
  clients: 6
  thinkTime: 10ms
  keys: 1
  mix: { read: 30%, put: 10%, increment: 60% }
  timeout: 200ms
expect: [linearizable]
