# Run with --seed 717485
name: a lossy coordinator misses the replica that can decide a retry
duration: 18s
realistic: false
cluster:
  nodes: 6
  membership:
    probeInterval: 63ms
    probeTimeout: 32ms
    awarenessMax: 5
    reliablePing: 13ms
    gossipInterval: 13ms
    gossipToTheDead: 1875ms
    pushPullInterval: 1875ms
    joinRetry: 63ms
    healInterval: 300ms
    healLimit: 90min
  preset: production
  replication: { antiEntropy: { every: 1773ms }, tombstoneGrace: 90s }
  storage: { snapshotEvery: 19 }
  knobs:
    antiEntropyListThresholdKeys: 0
    antiEntropyOfferedKeys: 1
    antiEntropySubranges: 6
    blockedKeysRounds: 1
    blockedKeysTracked: 16
    cacheTrackedBytes: 3481
    consensusSettleBytes: 2
    consensusSettlesPerSweep: 3
    expirySweepKeys: 11
    hintsPerBatch: 4
    indexWaitingKeys: 1
    leftoversKeysPerBatch: 1
    offersKeysPerBatch: 1
    proceduresPolledKeys: 1
    purgeKeysPerBatch: 32
    purgeWindowKeys: 2
    recoveryEntriesPerBatch: 1
    repairMaxWindowBytes: 64
    repairRequestedRecords: 32
    repairSmallRetryBytes: 2
    retentionKeysPerBatch: 1
    retriesEvictionBatch: 1
    retriesSmallResultLength: 1
    scanKeysPerPage: 1
    stabilizerKeysPerBatch: 16
    stabilizerWindowKeys: 1
    streamingDeferredRequests: 1
    tableBatchBytes: 512
    tableCheckpointLogBytes: 1024
    tableRowsPerPage: 7
  later: [n6]
network:
  latency: { distribution: exponential, floor: 1ms, mean: 3ms }
  selfMessages: local
  refuseConnections: true
  maxMessageSize: 2341B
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
  to: 14s
  thinkTime: 200ms
faults:
  - id: generated contention 1
    at: 2s
    burst:
      clients: [c1, c2, c3, c4]
      keys: [hot1-2, hot2-4, hot3-5, hot4-4, hot5-6]
      operations: [put]
      count: 200
      over: 14s
  - id: generated membership message loss 1
    at: 2107ms
    link: { loss: 100%, to: n3, messages: [pushPull], for: 12ms }
  - id: generated clock step on most nodes 1
    at: 2109ms
    clock: { nodes: [n4, n5], step: 5933ms }
  - { id: generated reordering 1, at: 2207ms, link: { reorder: 90%, for: 9ms } }
  - { id: generated leave and rejoin 1, at: 3041ms, leave: n5 }
  - { id: generated leave and rejoin 1 ends, at: 3124ms, start: n5 }
  - { id: generated duplicates 1, at: 4654ms, link: { duplicate: 5%, for: 82ms } }
  - { id: generated leave and rejoin 2, at: 4789ms, leave: [n3, n5] }
  - { id: generated leave and rejoin 2 ends, at: 4869ms, start: [n3, n5] }
  - id: generated membership message loss 2
    at: 5555ms
    link: { loss: 100%, messages: [pushPull, ping], for: 95ms }
  - id: 'generated partition after an event 3 #1'
    at: 5636ms
    partition: { groups: [n4, [n3, n5]], for: 22ms }
  - { id: generated leave and rejoin 3, at: 5747ms, leave: n3 }
  - { id: generated leave and rejoin 3 ends, at: 5816ms, start: n3 }
  - id: generated membership message loss 3
    at: 6220ms
    link: { loss: 100%, to: n4, messages: [nack], for: 5768ms }
  - id: generated graceful stop 1
    at: 6450ms
    stop: { nodes: [n4, n3, n5], restartAfter: 51ms }
  - id: generated membership message loss 4
    at: 6586ms
    link: { loss: 100%, messages: [pingRequest, ack], for: 29ms }
  - { id: generated reordering 2, at: 6655ms, link: { reorder: 30%, for: 29ms } }
  - { id: generated duplicates 2, at: 7233ms, link: { duplicate: 90%, for: 12ms } }
  - { id: generated late join 1, at: 8317ms, start: n6 }
  - { id: generated lasting loss 1, at: 8520ms, link: { loss: 30%, from: [n1, n2] } }
  - { id: generated lasting loss 1 remove, at: 8644ms, removeOwner: { node: n1, by: n5 } }
  - id: generated membership message loss 5
    at: 8940ms
    link: { loss: 100%, messages: [news, ack], for: 1537ms }
  - { id: generated duplicates 3, at: 9199ms, link: { duplicate: 5%, for: 59ms } }
  - id: generated failing disk 1
    at: 9547ms
    disk: { nodes: n5, fails: [sync, read, write], restartAfter: 4391ms }
  - { id: generated reordering 3, at: 9624ms, link: { reorder: 90%, to: n3, for: 4ms } }
  - { id: generated failing disk 1 ends, at: 10074ms, disk: { nodes: n5, fails: [] } }
  - { id: generated graceful stop 2, at: 10391ms, stop: { nodes: n3, restartAfter: 87ms } }
  - { id: generated leave and rejoin 4 ends, at: 10392ms, start: n5 }
  - id: generated membership message loss 6
    at: 11145ms
    link: { loss: 100%, from: n3, messages: [ack], for: 42ms }
  - id: generated clock step on most nodes 1 ends
    at: 11749ms
    clock: { nodes: [n4, n5], step: -5933ms }
  - id: generated blackout
    at: 12s
    crash: { nodes: [n3, n4, n5], restartAfter: 273ms, unsynced: lost }
expect: [healthyQuorumServes]
