# Run with --seed 717496
name: stale first attempts make every round wait for a slow replica
duration: 18s
realistic: false
cluster:
  nodes: 5
  membership:
    probeInterval: 63ms
    probeTimeout: 32ms
    reliablePing: 13ms
    gossipInterval: 13ms
    gossipToTheDead: 1875ms
    pushPullInterval: 1875ms
    joinRetry: 63ms
    healInterval: 300ms
    healLimit: 90min
  preset: production
  replication: { hints: none, antiEntropy: none, tombstoneGrace: 90s }
  knobs:
    antiEntropyOfferedKeys: 14
    antiEntropySubranges: 4
    blockedKeysIdleRounds: 4
    cacheInvalidations: 1
    cacheTrackedBytes: 2048
    clientSpreadCalls: 1
    compactionGarbageBytes: 1024
    hintsPerBatch: 1
    indexLeafKeys: 2
    indexWaitingKeys: 1
    leftoversKeysPerBatch: 1
    offersKeysPerBatch: 2
    offersUnansweredKeys: 3
    repairEntriesPerMessage: 5
    repairFewRequests: 16
    repairMinWindowBytes: 1
    repairPostponement: 100
    repairSmallRetryBytes: 1
    retriesExpiryBatch: 2
    ringLeaderReports: 0
    stabilizerKeysPerBatch: 15
    startupSettleRounds: 8
    tableFreedBytes: 333
    tableSweepKeys: 1
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { fsync: 13ms }
workload:
  clients: 4
  libraryClients: 2
  grpcClients: 1
  keys: { count: 2 }
  mix:
    read: 33%
    delete: 5%
    put: 15%
    setIfAbsent: 3%
    compareAndSet: 6%
    increment: 7%
    expire: 6%
    persist: 2%
    change: 14%
    lock: 9%
  retries: 2
  from: 1s
  to: 14s
  thinkTime: 200ms
faults:
  - id: generated distant node 1
    at: 2s
    link: { latency: 94ms, from: n5, to: [n2, n3, n4], for: 10s }
  - id: generated distant node 1 inbound
    at: 2s
    link: { latency: 94ms, from: [n2, n3, n4], to: n5, for: 10s }
  - id: generated contention 1
    at: 2s
    burst:
      clients: [c1, c2, c3, c4]
      keys: [hot1-2, hot2-4, hot3-5, hot4-4, hot5-6]
      operations: [put]
      count: 200
      over: 14s
  - id: generated early purge 1 hold
    at: 2500ms
    link: { hold: true, to: n3, messages: [replicaRequest, copy], for: 8s }
  - id: generated early purge 1 puts
    at: 2600ms
    burst:
      clients: [c1]
      keys: [purged 2 3, purged 3 1, purged 4 9, purged 5 13]
      operations: [put]
  - { id: generated loss 1, at: 2672ms, link: { loss: 90%, to: n4, for: 452ms } }
  - id: 'generated partition after an event 2 #1'
    at: 2772ms
    partition: { groups: [n3, [n2, n4, n5]], for: 11ms }
  - id: 'generated partition after an event 2 #2'
    at: 2786ms
    partition: { groups: [n3, [n2, n4, n5]], for: 11ms }
  - id: generated early purge 1 deletes
    at: 3500ms
    burst:
      clients: [c1]
      keys: [purged 2 3, purged 3 1, purged 4 9, purged 5 13]
      operations: [delete]
  - { id: generated lasting slow link 1, at: 4411ms, link: { latency: 567ms, to: n1 } }
  - id: generated early purge 1
    at: 4500ms
    clock: { nodes: [n2, n3, n4, n5], step: 376457ms }
  - id: 'generated power failure after a response 1 #1'
    at: 5343ms
    crash: { nodes: [n2, n3, n4, n5], restartAfter: 25ms, unsynced: lost }
  - id: 'generated partition after an event 3 #1'
    at: 5380ms
    partition: { groups: [n3, [n2, n4, n5]], for: 43ms }
  - { id: generated loss 2, at: 5578ms, link: { loss: 5%, for: 16ms } }
  - id: 'generated power failure after a response 2 #1'
    at: 6348ms
    crash: { nodes: [n2, n3, n4, n5], restartAfter: 14ms, unsynced: lost }
  - { id: generated loss 3, at: 7705ms, link: { loss: 90%, from: n3, for: 36ms } }
  - { id: generated loss 4, at: 8026ms, link: { loss: 30%, for: 3278ms } }
  - id: generated early purge 1 ends
    at: 9s
    clock: { nodes: [n2, n3, n4, n5], step: -376457ms }
  - id: generated power failure on a full disk 1 power off
    at: 10805ms
    crash: { nodes: n4, restartAfter: 8ms, unsynced: torn }
  - id: generated early purge 1 reads
    at: 11s
    burst:
      clients: [c1]
      keys: [purged 2 3, purged 3 1, purged 4 9, purged 5 13]
      operations: [read]
expect: [healthyQuorumServes]
