# Run with --seed 49373
name: keys without a quorum must not delay the failover of another key
duration: 32099ms
realistic: false
cluster:
  nodes: 6
  membership:
    probeInterval: 25ms
    probeTimeout: 13ms
    reliablePing: 5ms
    gossipInterval: 5ms
    gossipToTheDead: 732ms
    pushPullInterval: 732ms
    joinRetry: 25ms
    healInterval: 120ms
    healLimit: 2107318ms
  preset: production
  replication: { timeout: 8s, offerRetry: 1864ms, tombstoneGrace: 211710ms }
  storage: { fsync: batch }
  later: [n6]
  ring: { pending: inflate }
network: { maxMessageSize: 1753B }
workload:
  clients: 6
  libraryClients: 5
  grpcClients: 1
  keys: { count: 1, distribution: zipf }
  mix: { read: 70%, put: 20%, transaction: 10% }
  retries: 2
  from: 1s
  to: 6s
  operations:
    - { at: 12200ms, operation: read, key: k1, coordinator: n1, id: final read 1 }
    - { at: 12200ms, operation: read, key: hot5-6, coordinator: n1, id: final read 2 }
    - { at: 12200ms, operation: read, key: hot4-4, coordinator: n1, id: final read 3 }
    - { at: 12200ms, operation: read, key: hot1-2, coordinator: n1, id: final read 4 }
    - { at: 12200ms, operation: read, key: hot2-4, coordinator: n1, id: final read 5 }
    - { at: 12200ms, operation: read, key: hot3-5, coordinator: n1, id: final read 6 }
    - { at: 12200ms, operation: read, key: hot, coordinator: n1, id: final read 7 }
  thinkTime: 500ms
faults:
  - id: generated contention 1
    at: 2s
    burst:
      clients: [c1, c2, c3, c4, c5, c6]
      keys: [hot5-6, hot4-4, hot1-2, hot2-4, hot3-5]
      operations: [put]
      count: 200
      over: 6s
  - id: generated repeated faults on one node 1
    at: 2304ms
    partition: { groups: [n1, [n2, n3]], for: 860ms }
  - { id: generated slow disk 1, at: 3186ms, disk: { nodes: n2, slow: 59ms } }
  - id: generated scan 1
    at: 3379ms
    burst: { clients: [c1], operations: [read], scan: true }
  - { id: generated repeated faults on one node 2, at: 3744ms, leave: n1 }
  - { id: generated repeated faults on one node 2 ends, at: 4221ms, start: n1 }
  - id: generated scan 2
    at: 4370ms
    burst: { clients: [c1], operations: [read], scan: true }
  - { id: generated slow disk 1 ends, at: 4450ms, disk: { nodes: n2, slow: 0s } }
  - { id: generated repeated faults on one node 3, at: 4649ms, leave: n1 }
  - id: generated clock step on most nodes 1 lost accepts
    at: 5180ms
    link: { loss: 100%, messages: [keyAccept], for: 860ms }
  - id: generated clock step on most nodes 1 writes
    at: 5180ms
    burst: { clients: [c6], keys: [unfinished] }
  - id: generated lasting slow disk 1
    at: 5206ms
    disk: { nodes: [n5, n4], slowSync: 8000s }
  - id: generated lasting slow disk 1 remove
    at: 5281ms
    removeOwner: { node: n5, by: n3 }
  - { id: generated repeated faults on one node 3 ends, at: 5455ms, start: n1 }
  - { id: generated late join 1, at: 5997ms, start: n6 }
  - id: generated blackout
    at: 6s
    crash: { nodes: [n1, n2, n3], restartAfter: 111ms, unsynced: lost }
  - id: final requests 21
    at: 21998ms
    burst:
      clients: [c1]
      keys: [k1, hot5-6, hot4-4, hot1-2, hot2-4, hot3-5, hot]
      operations: [read, put]
      over: 100ms
      scan: true
expect: [healthyQuorumServes]
