duration: 16s
realistic: false
cluster:
  {
    nodes: 3,
    membership: swim,
    replication: { n: 3, r: 2, w: 2, clock: wall },
    storage: { kind: log, fsync: never },
    ring: { pending: none, epochCheck: off },
  }
disk: { latency: 1ms, fsync: 2ms }
workload:
  {
    clients: 2,
    ratePerClient: 5/s,
    keys: 8,
    from: 2s,
    to: 14s,
    mix: { put: 70%, read: 30% },
    stamp: coordinator,
  }
faults:
  - { id: decoy-restart, at: 6s, crash: { nodes: n2, restartAfter: 500ms } }
  - { id: real-power, at: 9s, crash: { nodes: n2, restartAfter: 1s, unsynced: lost } }
  - { id: decoy-kill, at: 9s, crash: { nodes: n3, restartAfter: 500ms } }
expect: [storageKeepsAcknowledged]
