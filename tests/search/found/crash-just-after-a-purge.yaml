# Run with --seed 1
name: the only replica crashes after a purge has reached its disk, and before it reports it
duration: 8s
realistic: false
cluster:
  nodes: 1
  preset: production
  replication:
    {
      n: 1,
      r: 1,
      w: 1,
      atomic: true,
      tombstoneRetention: 1s,
      timeout: 200ms,
      tombstoneGrace: 1s,
      offerRetry: 50ms,
    }
disk: { fsync: 5ms }
workload:
  operations:
    - { at: 1500ms, operation: increment, key: k, value: '1' }
    - { at: 2s, operation: delete, key: k }
    - { at: 7s, operation: read, key: k }
faults:
  - {
      when: { event: removing, node: n1 },
      after: 2ms,
      crash: { nodes: n1, restartAfter: 100ms, unsynced: torn },
    }
expect: [lemmasHold]
