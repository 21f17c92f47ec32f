# Run with --seed 6319
name: a put is repeated across a large clock correction, as the manual allows
duration: 9s
realistic: false
cluster:
  nodes: 6
  membership: { probeInterval: 100ms, probeTimeout: 50ms, awarenessMax: 1, gossipInterval: 20ms }
  preset: production
  replication: { n: 5, r: 3, w: 3, offerRetry: 63ms, tombstoneGrace: 90s }
  storage: { snapshotEvery: 3 }
  knobs: { snapshotChunkBytes: 64 }
network: { latency: 23ms, maxMessageSize: 3983B }
workload: { clients: 3, libraryClients: 3, keys: { count: 2 }, thinkTime: 100ms }
faults:
  - at: 2s
    burst:
      clients: [c1, c2, c3]
      keys: [hot2-4, hot5-24]
      operations: [put]
      count: 93
      over: 10s
  - at: 2s
    link: { latency: { distribution: uniform, min: 1ms, max: 581ms }, for: 640ms }
  - { at: 2s, link: { hold: true, to: n4, messages: [replicaRequest], for: 5s } }
  - at: 2420ms
    burst:
      clients: [c1]
      keys: [purged 2 3, purged 4 10, purged 5 13, purged 6 6]
      operations: [put]
  - { at: 2400ms, crash: { nodes: n4, restartAfter: 1ms } }
  - { at: 2800ms, disk: { nodes: [n6, n5], slowSync: 31ms } }
  - { at: 3s, crash: { nodes: n5, restartAfter: 20ms, unsynced: lost } }
  - { at: 3s, crash: { nodes: n6, restartAfter: 20ms, unsynced: lost } }
  - { at: 3s, burst: { clients: [c1], keys: [purged 6 6], operations: [delete] } }
  - { at: 4s, clock: { nodes: [n1, n2, n4, n5, n6], step: 2534045ms } }
  - { at: 4s, crash: { nodes: n2, restartAfter: 1ms, unsynced: lost } }
  - { at: 5s, link: { hold: true, from: n6, messages: [keyPrepare], for: 2s } }
  - { at: 5s, crash: { nodes: n2, restartAfter: 3ms, unsynced: torn } }
  - { at: 5s, crash: { nodes: n6, restartAfter: 3ms, unsynced: torn } }
  - { at: 5s, crash: { nodes: n4, restartAfter: 1ms } }
  - { at: 5s, crash: n3 }
  - { at: 5s, clock: { nodes: [n1, n2, n4, n5, n6], step: -2534045ms } }
  - { at: 8s, burst: { clients: [c1], keys: [purged 6 6], operations: [read] } }
expect: [linearizable]
