# n3 is replaced while it is down, so it keeps a value whose tombstone is then purged. It returns while
# n1, which has lost its disk, knows only the first ring. n1 must not rebuild from it.
duration: 50s
realistic: false
cluster:
  {
    nodes: 4,
    later: [n4],
    preset: production,
    replication: { tombstoneGrace: 2s, offerRetry: 200ms, timeout: 500ms },
  }
workload:
  operations:
    - { at: 2s, operation: put, key: k, value: old, coordinator: n1 }
    - { at: 4s, operation: delete, key: k, coordinator: n1 }
    - { at: 48s, operation: read, key: k, coordinator: n1 }
faults:
  - { at: 1s, start: n4 }
  - { at: 3s, crash: { nodes: n3, restartAfter: 17s } }
  - { at: 5s, addOwner: { node: n4, replaces: n3 } }
  - { at: 19s, link: { to: [n1, n3], messages: [ringState], loss: 100%, for: 10s } }
  - { at: 21s, crash: { nodes: n1, wipe: true, restartAfter: 10ms } }
expect: [linearizable, lemmasHold]
