# n1 acknowledges a tombstone, loses its disk, and rebuilds the value from n3, which missed the delete.
# The primary, n2, does not notice the restart, and must ask n1 again once n3 has acknowledged.
duration: 20s
realistic: false
cluster:
  {
    nodes: 3,
    preset: production,
    replication: { tombstoneGrace: 2s, offerRetry: 100ms, timeout: 500ms },
  }
workload:
  operations:
    - { at: 1s, operation: put, key: k, value: old, coordinator: n1 }
    - { at: 2s, operation: delete, key: k, coordinator: n1 }
    - { at: 19s, operation: read, key: k, coordinator: n1 }
faults:
  - {
      at: 1500ms,
      link:
        { to: n3, messages: [keyPrepare, keyAccept, copy, tombstones], loss: 100%, for: 6500ms },
    }
  - {
      at: 4900ms,
      link:
        { messages: [ping, ack, news, pushPull, pushPullReply, ringPrepare], loss: 100%, for: 4s },
    }
  - { at: 5s, link: { from: n2, to: n1, messages: [copy], loss: 100%, for: 5s } }
  - { at: 5s, crash: { nodes: n1, wipe: true, restartAfter: 10ms } }
expect: [linearizable, lemmasHold]
