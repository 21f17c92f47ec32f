# Run with --seed 63357
name: a rejoining owner crashes before it has removed its stale records
duration: 2s
realistic: false
cluster:
  nodes: 5
  membership:
    protocol: lifeguard
    probeInterval: 63ms
    probeTimeout: 32ms
    gossipInterval: 13ms
    pushPullInterval: 1875ms
    healInterval: 300ms
  replication: { offerRetry: 30ms, clock: hybrid, tombstoneGrace: 236ms }
  storage: { kind: log }
  ring: { pending: slot, streamFrom: replaced, epochCheck: on }
workload:
  clients: 3
  keys: { count: 23 }
  mix: { read: 50%, update: 20%, delete: 15%, put: 15% }
  stamp: client
  timeout: 200ms
  ratePerClient: 1/50 ticks
faults:
  - { at: 640ms, crash: { nodes: n1, restartAfter: 430ms } }
  - { at: 640ms, removeOwner: { node: n1, by: n4 } }
  - { at: 700ms, disk: { nodes: n1, slow: 2ms } }
  - { at: 1070ms, addOwner: { node: n1, by: n4 } }
  - { at: 1090ms, crash: { nodes: n1, restartAfter: 1ms } }
expect: [quorumsKeepAcknowledged]
