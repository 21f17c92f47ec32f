# Run with --seed 89865
name: a pipeline follows a late failover, and the other replicas are a little slow
duration: 6s
realistic: false
cluster:
  nodes: 9
  preset: production
  replication:
    hints: none
    antiEntropy: none
    timeout: 2s
    offerRetry: 1990ms
    readRepair: none
    tombstoneGrace: 90s
  storage: { kind: lsm, fsync: batch, snapshotEvery: 13 }
  knobs:
    antiEntropyDigestsPerMessage: 53
    antiEntropyListThresholdKeys: 0
    antiEntropyOfferedKeys: 35
    antiEntropySubranges: 14
    cacheInvalidations: 4
    cacheSessions: 4
    clientSpreadCalls: 4
    compactionGarbageBytes: 5874
    consensusSettleBytes: 7
    consensusSettlesPerSweep: 4
    expiryExactKeys: 0
    expirySweepKeys: 6
    hintsPerBatch: 4
    identityCheckpointRounds: 14
    indexLeafKeys: 11
    indexWaitingKeys: 30
    leftoversKeysPerBatch: 17
    offersKeysPerBatch: 4
    offersUnansweredKeys: 4
    proceduresPolledKeys: 4
    purgeKeysPerBatch: 7
    purgeWindowKeys: 7
    recoveryEntriesPerBatch: 13
    repairEntriesPerMessage: 27
    repairFewRequests: 0
    repairMaxWindowBytes: 215
    repairMinWindowBytes: 6
    repairPostponement: 336
    repairRequestedRecords: 7
    repairSmallRetryBytes: 4
    retentionKeysPerBatch: 4
    retriesEvictionBatch: 4
    retriesExpiryBatch: 7
    retriesSmallResultLength: 0
    ringLeaderReports: 1
    scanKeysPerPage: 6
    snapshotChunkBytes: 215
    stabilizerKeysPerBatch: 4
    startupSettleRounds: 29
    storagePendingRemovals: 38
    streamingDeferredRequests: 14
    streamingKeysPerPage: 49
    tableBatchBytes: 1718
    tableFreedBytes: 388
    tableRowsPerPage: 7
    tableSweepKeys: 4
  later: [n8, n9]
  ring: { tokens: 115 }
disk: { latency: 1ms, fsync: 25ms, copyOnWrite: true }
workload:
  clients: 11
  libraryClients: 4
  grpcClients: 0
  keys: { count: 1 }
  mix: { read: 50%, put: 30%, script: 10%, transaction: 10% }
  timeout: 4s
  retries: 2
  from: 1s
  thinkTime: 250ms
faults:
  - at: 2s
    burst:
      clients: [c5]
      keys:
        [
          steady1-1,
          steady1-2,
          steady1-3,
          steady1-4,
          steady1-5,
          steady1-6,
          steady1-7,
          steady1-8,
          steady1-9,
          steady1-10,
          steady1-11,
          steady1-12,
          steady1-13,
          steady1-14,
          steady1-15,
          steady1-16,
          steady1-17,
          steady1-18,
          steady1-19,
          steady1-20,
        ]
      operations: [increment]
      count: 200
      over: 10s
  - at: 2001ms
    burst:
      clients: [c6]
      keys:
        [
          steady2-1,
          steady2-2,
          steady2-3,
          steady2-4,
          steady2-5,
          steady2-6,
          steady2-7,
          steady2-8,
          steady2-9,
          steady2-10,
          steady2-11,
          steady2-12,
          steady2-13,
          steady2-14,
          steady2-15,
          steady2-16,
          steady2-17,
          steady2-18,
          steady2-19,
          steady2-20,
        ]
      operations: [put, increment]
      count: 200
      over: 10s
  - at: 2004ms
    burst:
      clients: [c9]
      keys:
        [
          steady5-1,
          steady5-2,
          steady5-3,
          steady5-4,
          steady5-5,
          steady5-6,
          steady5-7,
          steady5-8,
          steady5-9,
          steady5-10,
          steady5-11,
          steady5-12,
          steady5-13,
          steady5-14,
          steady5-15,
          steady5-16,
          steady5-17,
          steady5-18,
          steady5-19,
          steady5-20,
        ]
      operations: [increment]
      count: 200
      over: 10s
  - at: 2005ms
    burst:
      clients: [c10]
      keys:
        [
          steady6-1,
          steady6-2,
          steady6-3,
          steady6-4,
          steady6-5,
          steady6-6,
          steady6-7,
          steady6-8,
          steady6-9,
          steady6-10,
          steady6-11,
          steady6-12,
          steady6-13,
          steady6-14,
          steady6-15,
          steady6-16,
          steady6-17,
          steady6-18,
          steady6-19,
          steady6-20,
        ]
      operations: [increment]
      count: 200
      over: 10s
  - at: 2006ms
    burst:
      clients: [c11]
      keys:
        [
          steady7-1,
          steady7-2,
          steady7-3,
          steady7-4,
          steady7-5,
          steady7-6,
          steady7-7,
          steady7-8,
          steady7-9,
          steady7-10,
          steady7-11,
          steady7-12,
          steady7-13,
          steady7-14,
          steady7-15,
          steady7-16,
          steady7-17,
          steady7-18,
          steady7-19,
          steady7-20,
        ]
      operations: [put, increment]
      count: 200
      over: 10s
  - at: 3114ms
    partition: { groups: [n1, [n2, n7, n4, n5]], for: 8886ms }
  - at: 3250ms
    burst: { clients: [c5], keys: [pipeline1-1-13], count: 6, pipeline: true }
  - at: 3250ms
    burst: { clients: [c9], keys: [pipeline1-5-3], count: 9, pipeline: true }
  - at: 3250ms
    burst: { clients: [c10], keys: [pipeline1-6-8], count: 7, pipeline: true }
  - at: 3250ms
    burst: { clients: [c11], keys: [pipeline1-7-26], count: 5, pipeline: true }
expect: [healthyQuorumServes]
