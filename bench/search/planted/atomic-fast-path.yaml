# Every node coordinates its own commands. Puts often reach only some replicas, and repair spreads
# them while a slow round is in progress. The search generates further faults.
name: puts and reads during rounds
duration: 1500ms
realistic: false
cluster:
  nodes: 3
  membership: { protocol: lifeguard }
  ring: { policy: operator, pending: slot, streamFrom: replaced, epochCheck: on }
  replication:
    atomic: true
    clock: hybrid
    timeout: 300ms
    offerRetry: 50ms
    readRepair: async
    antiEntropy: { every: 10ms }
network: { latency: { distribution: exponential, floor: 1ms, mean: 2ms } }
faults:
  - { at: 0s, link: { messages: [keyCommand], loss: 100%, for: 1500ms } }
  - { at: 0s, link: { messages: [keyPrepare], loss: 50%, for: 1500ms } }
  - { at: 0s, link: { messages: [replicaRequest], loss: 30%, for: 1500ms } }
  - { at: 0s, link: { messages: [keyAccept], latency: 40ms, for: 1500ms } }
workload:
  clients: 12
  thinkTime: 15ms
  keys: 1
  mix: { read: 75%, put: 15%, increment: 10% }
  timeout: 400ms
expect: [linearizable]
