# Run with --seed 68498
name: the power fails before a rejoining owner has removed its stale records
duration: 4s
realistic: false
cluster:
  nodes: 5
  membership: { protocol: lifeguard, probeInterval: 63ms, probeTimeout: 32ms }
  replication: { offerRetry: 35ms, clock: hybrid, tombstoneGrace: 390ms }
  storage: { kind: log }
  ring: { hash: murmur3, tokens: 8, pending: slot, streamFrom: replaced, epochCheck: on }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { fsync: 3ms }
workload:
  clients: 2
  keys: { count: 8 }
  mix: { read: 10%, update: 10%, delete: 40%, put: 40% }
  stamp: client
  timeout: 200ms
  ratePerClient: 1/50 ticks
faults:
  - at: 1700ms
    link: { loss: 100%, to: n5, messages: [replicaRequest, copy], for: 600ms }
  - { at: 2300ms, crash: { nodes: n1, restartAfter: 600ms } }
  - { at: 2300ms, removeOwner: { node: n1, by: n5 } }
  - { at: 2970ms, addOwner: { node: n1, by: n5 } }
  - { at: 3s, crash: { nodes: [n1, n2, n3, n4, n5], restartAfter: 20ms, unsynced: lost } }
expect: [quorumsKeepAcknowledged]
