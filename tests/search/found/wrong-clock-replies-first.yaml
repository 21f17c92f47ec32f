# Run with --seed 716861
name: a starting node hears a wrong clock before a majority
duration: 7s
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
  replication: { hints: none, readRepair: none, tombstoneGrace: 90s }
  storage: { snapshotEvery: 5 }
  knobs:
    antiEntropyOfferedKeys: 1
    antiEntropySubranges: 4
    cacheInvalidations: 1
    expiryExactKeys: 1
    hintsPerBatch: 8
    indexLeafKeys: 4
    indexWaitingKeys: 1
    offersKeysPerBatch: 1
    proceduresPolledKeys: 1
    repairEntriesPerMessage: 1
    repairMaxWindowBytes: 64
    repairMinWindowBytes: 2
    repairRequestedRecords: 2
    repairSmallRetryBytes: 1
    retentionKeysPerBatch: 2
    retriesExpiryBatch: 7
    retriesSmallResultLength: 0
    ringLeaderReports: 0
    snapshotChunkBytes: 64
    startupSettleRounds: 26
    storagePendingRemovals: 7
    streamingDeferredRequests: 1
    streamingKeysPerPage: 6
    tableBatchBytes: 1440
  ring: { tokens: 127 }
network:
  latency: { distribution: exponential, floor: 1ms, mean: 3ms }
  selfMessages: local
  refuseConnections: true
  maxMessageSize: 1633B
disk: { copyOnWrite: true }
workload:
  clients: 4
  libraryClients: 2
  grpcClients: 1
  failover: spread
  keys: { count: 5 }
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
  thinkTime: 200ms
faults:
  - { id: generated pause 1, at: 2096ms, pause: { nodes: n1, for: 2461ms } }
  - { id: generated crash 1 again, at: 3667ms, crash: { nodes: n5, restartAfter: 36ms } }
  - { id: generated clock jump 1, at: 3860ms, clock: { nodes: n3, step: 629809785ms } }
  - id: generated power failure after a response 2 slow syncs
    at: 5765ms
    disk: { nodes: [n1, n3, n4, n5], slowSync: 75ms }
  - id: 'generated power failure after a response 2 #1'
    at: 5854ms
    crash: { nodes: [n1, n3, n4, n5], restartAfter: 87ms, unsynced: torn }
  - id: generated partition 1
    at: 6021ms
    partition: { groups: [[n4, n5, n3], n1], oneWay: false, for: 8ms }
  - { id: generated lasting crash 1, at: 6063ms, crash: n2 }
expect: [healthyQuorumServes]
