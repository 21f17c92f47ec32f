# Run with --seed 21091
name: a held gRPC delete arrives after the replicas have evicted its request ID
duration: 15202ms
realistic: false
cluster:
  nodes: 6
  preset: production
  replication: { timeout: 142ms, offerRetry: 130ms, clock: vector, tombstoneGrace: 41315ms }
  storage: { fsync: batch, snapshotEvery: 19 }
  knobs:
    admissionBacklogBytes: 1
    admissionLargeBytes: 761628
    antiEntropyDigestsPerMessage: 2
    antiEntropyOfferedKeys: 1
    antiEntropySubranges: 4
    cacheInvalidations: 1
    clockVoters: 2
    compactionUnthrottledBytes: 395
    consensusBatchBytes: 1
    consensusSettleBytes: 6
    indexWaitingKeys: 1
    leftoversKeysPerBatch: 3
    offersKeysPerBatch: 1
    purgeRememberedKeys: 4
    recoveryEntriesPerBatch: 1
    repairFewRequests: 0
    repairSmallRetryBytes: 16
    retriesEvictionBatch: 1
    retriesExpiryBatch: 2
    retriesMemoryBytes: 8192
    retriesRepliesPerGeneration: 1
    scanKeysPerPage: 16
    snapshotChunkBytes: 64
    snapshotUnsyncedBytes: 2684
    stabilizerKeysPerBatch: 1
    storagePendingRemovals: 5
    streamingDeferredRequests: 1
    streamingKeysPerPage: 2
    tableBatchBytes: 512
    tableCheckpointLogBytes: 1382
    tableSweepKeys: 1
    walCommitBytes: 1
    watchIdleKeys: 0
network: { latency: 2ms, selfMessages: local, refuseConnections: true, maxMessageSize: 3950B }
disk: { fsync: 3ms }
workload:
  clients: 4
  libraryClients: 3
  grpcClients: 1
  failover: spread
  keys: { count: 5 }
  mix: { read: 10%, update: 10%, delete: 40%, put: 40% }
  retries: 2
  from: 1s
  to: 10s
  operations:
    - { at: 15196ms, operation: read, key: k14, coordinator: n4, id: final read 1 }
    - { at: 15196ms, operation: read, key: k3, coordinator: n6, id: final read 2 }
    - { at: 15196ms, operation: read, key: k1, coordinator: n1, id: final read 3 }
    - { at: 15196ms, operation: read, key: k19, coordinator: n3, id: final read 4 }
    - { at: 15196ms, operation: read, key: k4, coordinator: n3, id: final read 5 }
    - { at: 15196ms, operation: read, key: k11, coordinator: n2, id: final read 6 }
    - { at: 15196ms, operation: read, key: k5, coordinator: n3, id: final read 7 }
    - { at: 15196ms, operation: read, key: k6, coordinator: n6, id: final read 8 }
    - { at: 15196ms, operation: read, key: k20, coordinator: n6, id: final read 9 }
    - { at: 15196ms, operation: read, key: k9, coordinator: n4, id: final read 10 }
    - { at: 15196ms, operation: read, key: k18, coordinator: n1, id: final read 11 }
    - { at: 15196ms, operation: read, key: k17, coordinator: n3, id: final read 12 }
    - { at: 15196ms, operation: read, key: k15, coordinator: n3, id: final read 13 }
    - { at: 15196ms, operation: read, key: k8, coordinator: n5, id: final read 14 }
    - { at: 15196ms, operation: read, key: k2, coordinator: n4, id: final read 15 }
    - { at: 15196ms, operation: read, key: hot1-2, coordinator: n1, id: final read 16 }
    - { at: 15196ms, operation: read, key: hot2-4, coordinator: n6, id: final read 17 }
    - { at: 15196ms, operation: read, key: hot3-5, coordinator: n3, id: final read 18 }
    - { at: 15196ms, operation: read, key: hot4-4, coordinator: n6, id: final read 19 }
    - { at: 15196ms, operation: read, key: k10, coordinator: n3, id: final read 20 }
    - { at: 15196ms, operation: read, key: hot5-24, coordinator: n3, id: final read 21 }
    - { at: 15196ms, operation: read, key: k16, coordinator: n1, id: final read 22 }
    - { at: 15196ms, operation: read, key: k12, coordinator: n3, id: final read 23 }
    - { at: 15196ms, operation: read, key: k7, coordinator: n6, id: final read 24 }
    - { at: 15196ms, operation: read, key: k13, coordinator: n1, id: final read 25 }
  ratePerClient: 1/200 ticks
faults:
  - id: generated contention 1
    at: 2s
    burst:
      clients: [c1, c2, c3, c4]
      keys: [hot1-2, hot2-4, hot3-5, hot4-4, hot5-24]
      operations: [put]
      count: 200
      over: 10s
  - id: generated selective hold 1
    at: 2257ms
    link: { hold: true, to: n5, messages: [replicaRequest, dotReply, operation], for: 6532ms }
  - { id: generated loss 1, at: 2778ms, link: { loss: 30%, from: n4, for: 5453ms } }
expect: [acknowledgedWritesSurvive]
