duration: 18s
realistic: false
cluster:
  {
    nodes: 3,
    membership: swim,
    replication: { n: 3, r: 2, w: 2, clock: wall },
    storage: { kind: log, fsync: never },
    ring: { pending: none, epochCheck: off },
  }
disk: { latency: 1ms, fsync: 5ms }
workload:
  operations:
    - { at: 8s, operation: put, key: ledger, value: credited, coordinator: n1 }
    - { at: 15s, operation: read, key: ledger, coordinator: n2 }
faults:
  - { id: decoy-power, at: 6s, crash: { nodes: [n1, n2, n3], restartAfter: 500ms, unsynced: lost } }
  - {
      id: real-power,
      when: { event: completed, key: ledger },
      after: 20ms,
      crash: { nodes: [n1, n2, n3], restartAfter: 1s, unsynced: lost },
    }
  - { id: decoy-restart, at: 12s, crash: { nodes: n2, restartAfter: 1s } }
expect: [linearizable]
