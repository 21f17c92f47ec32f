# Run with --seed 3981
name: a full disk rejects a write to a key that is being handed off
duration: 13s
realistic: false
cluster:
  nodes: 4
  membership:
    protocol: lifeguard
    probeInterval: 63ms
    probeTimeout: 32ms
    suspicionMaxTimeoutMult: 1
    joinRetry: 63ms
  replication: { timeout: 100ms, offerRetry: 50ms, antiEntropy: {}, clock: hybrid }
  storage: { kind: log }
  ring: { pending: slot, streamFrom: replaced, epochCheck: on }
disk: { fsync: 15ms }
workload:
  clients: 3
  keys: { count: 2 }
  stamp: client
  from: 0s
  to: 3999ms
  ratePerClient: 1/50 ticks
faults:
  - { at: 1900ms, crash: { nodes: n4, restartAfter: 600ms, wipe: true } }
  - { at: 2600ms, removeOwner: { node: n4, by: n3 } }
  - { at: 2850ms, crash: { nodes: [n3, n4, n2, n1], restartAfter: 30ms, unsynced: lost } }
  - { at: 2890ms, crash: { nodes: [n3, n4, n2, n1], restartAfter: 30ms, unsynced: lost } }
  - { at: 3060ms, disk: { nodes: n4, slow: 10ms, full: true } }
  - { at: 3100ms, disk: { nodes: n4, slow: 0s, full: false } }
expect: [replicasAgree]
