# Run with --seed 97356
name: the only owner moves while a node whose join was canceled is still starting
duration: 70s
cluster:
  nodes: 2
  membership:
    probeInterval: 100ms
    probeTimeout: 50ms
    awarenessMax: 4
    reliablePing: 20ms
    gossipInterval: 20ms
    gossipToTheDead: 3s
    pushPullInterval: 3s
    joinRetry: 100ms
    healInterval: 500ms
    healLimit: 144min
  preset: production
  replication:
    hints: none
    n: 1
    r: 1
    w: 1
    timeout: 2969ms
    readRepair: none
    tombstoneGrace: 10034ms
  storage: { snapshotEvery: 15 }
  later: [n2]
network:
  latency: { distribution: tail, min: 1ms, max: 5ms, slowShare: 2%, slow: 25ms }
  maxMessageSize: 3065B
disk: { copyOnWrite: true }
workload:
  clients: 1
  libraryClients: 0
  grpcClients: 1
  keys: { count: 100 }
  mix: { read: 30%, delete: 10%, put: 30%, compareAndSet: 10%, expire: 10%, script: 10% }
  retries: 0
  from: 1s
  to: 14s
  ratePerClient: 1/50 ticks
faults:
  - id: generated power failure after a response 1 slow syncs
    at: 2166ms
    disk: { nodes: n1, slowSync: 133ms }
  - id: generated troubled join 1 unreachable
    at: 2243ms
    link:
      loss: 100%
      to: n2
      messages:
        - joinRequest
        - joinReply
        - gossip
        - removalNotice
        - leaving
        - ping
        - pingRequest
        - ack
        - nack
        - connect
        - connected
        - news
        - pushPull
        - pushPullReply
        - beat
        - ringState
        - ringStreamed
        - addOwner
        - removeOwner
        - replaceOwner
        - ringPrepare
        - ringPromise
        - ringAccept
        - ringAccepted
        - ringRejected
        - ringForgotten
        - forceRemove
        - ringForcePrepare
        - ringForceVeto
        - ringHealth
        - operation
        - answer
        - replicaRequest
        - replicaReply
        - siblingsRequest
        - siblingsReply
        - dotRequest
        - dotReply
        - offer
        - want
        - copy
        - held
        - tombstones
        - tombstonesHeld
        - purgeRequest
        - forget
        - forgotten
        - syncDigests
        - syncKeys
        - streamRequest
        - streamKeys
        - clockProbe
        - clockReply
        - keyCommand
        - keyResponse
        - keyPrepare
        - keyPromise
        - keyAccept
        - keyAccepted
        - keyRefusal
        - keyLearn
        - keyCancel
        - keyBusy
        - scanRequest
        - scanResponse
        - scanDeclined
        - ringProgress
        - dedupePrepare
        - dedupePromise
        - dedupeAccept
        - dedupeAccepted
        - dedupeRejected
        - greeting
      for: 3477ms
  - { id: generated troubled join 1 slow, at: 2243ms, disk: { nodes: n2, slow: 17ms } }
  - { id: generated troubled join 1, at: 2243ms, start: n2 }
  - id: 'generated power failure after a response 1 #1'
    at: 2484ms
    crash: { nodes: n1, restartAfter: 1ms, unsynced: torn }
  - id: generated early purge 1 hold
    at: 2500ms
    link: { hold: true, to: n1, messages: [replicaRequest, copy], for: 8s }
  - id: generated early purge 1 puts
    at: 2600ms
    burst: { clients: [c1], keys: [purged 1 1], operations: [put] }
  - id: generated disconnect during a burst 1 requests
    at: 2940ms
    burst: { clients: [c1], keys: [left2940-1], operations: [put, read], count: 2 }
  - { id: generated graceful stop 1, at: 3402ms, stop: { nodes: n1, restartAfter: 16ms } }
  - id: generated power failure after a response 1 ends
    at: 3410ms
    disk: { nodes: n1, slowSync: 0s }
  - id: generated early purge 1 deletes
    at: 3500ms
    burst: { clients: [c1], keys: [purged 1 1], operations: [delete] }
  - id: generated power failure after a response 2 slow syncs
    at: 4011ms
    disk: { nodes: n1, slowSync: 36ms }
  - id: generated power failure after a message 1 slow syncs
    at: 4030ms
    disk: { nodes: n1, slowSync: 36ms }
  - { id: generated address change 1, at: 4115ms, changeAddress: n1 }
  - id: generated disconnect during a burst 2 requests
    at: 4607ms
    burst: { clients: [c1], keys: [left4607-1], operations: [delete, put], count: 2 }
  - id: generated power failure after a message 1 ends
    at: 4857ms
    disk: { nodes: n1, slowSync: 0s }
  - id: generated power failure after a response 2 ends
    at: 4870ms
    disk: { nodes: n1, slowSync: 0s }
  - id: generated missed writes 1
    at: 4994ms
    link: { loss: 100%, to: n1, messages: [replicaRequest, copy], for: 827ms }
  - id: generated power failure after a message 2 slow syncs
    at: 5016ms
    disk: { nodes: n1, slowSync: 47ms }
  - id: generated power failure after a response 3 slow syncs
    at: 5316ms
    disk: { nodes: n1, slowSync: 258ms }
  - { id: generated address change 2, at: 5537ms, changeAddress: n1 }
  - id: generated power failure after a message 2 ends
    at: 5799ms
    disk: { nodes: n1, slowSync: 0s }
  - id: generated power failure after a message 3 slow syncs
    at: 6114ms
    disk: { nodes: n1, slowSync: 143ms }
  - { id: generated address change 3, at: 6137ms, changeAddress: n1 }
  - { id: generated graceful stop 2, at: 6196ms, stop: { nodes: n1, restartAfter: 112ms } }
  - id: generated missed writes 2
    at: 7197ms
    link: { loss: 100%, to: n1, messages: [replicaRequest, copy], for: 1246ms }
  - id: generated disconnect during a burst 3 requests
    at: 7889ms
    burst:
      clients: [c1]
      keys: [left7889-1, left7889-2, left7889-3, left7889-4, left7889-5, left7889-6, left7889-7]
      operations: [read, increment]
      count: 21
  - id: 'generated power failure after a message 3 #1'
    at: 8060ms
    crash: { nodes: n1, restartAfter: 227ms, unsynced: lost }
  - id: generated troubled join 1 crash
    at: 8068ms
    crash: { nodes: n2, restartAfter: 1887ms }
  - id: generated power failure after a response 3 ends
    at: 8166ms
    disk: { nodes: n1, slowSync: 0s }
  - id: generated power failure after a response 4 slow syncs
    at: 8201ms
    disk: { nodes: n1, slowSync: 155ms }
  - { id: generated address change 4, at: 8650ms, changeAddress: n1 }
  - id: generated power failure after a message 3 ends
    at: 9068ms
    disk: { nodes: n1, slowSync: 0s }
  - { id: generated pause 1, at: 9427ms, pause: { nodes: n1, for: 22ms } }
  - id: generated slow disks on every node 1
    at: 9578ms
    disk: { nodes: n1, slowSync: 66ms }
  - { id: generated troubled join 1 cancel, at: 9586ms, removeOwner: { node: n2, by: n1 } }
  - id: generated power failure after a message 4 slow syncs
    at: 9783ms
    disk: { nodes: n1, slowSync: 26ms }
  - id: 'generated power failure after a message 4 #1'
    at: 9831ms
    crash: { nodes: n1, restartAfter: 2ms, unsynced: lost }
  - id: 'generated nearly full disk 1 #1'
    at: 9989ms
    disk: { nodes: n1, slow: 7ms, full: true }
  - id: 'generated nearly full disk 1 frees space #1'
    at: 9991ms
    disk: { nodes: n1, full: false }
  - { id: generated nearly full disk 1 ends, at: 9996ms, disk: { nodes: n1, slow: 0s } }
  - id: generated power failure after a response 4 ends
    at: 10086ms
    disk: { nodes: n1, slowSync: 0s }
  - { id: generated address change 5, at: 10293ms, changeAddress: n1 }
  - id: generated power failure after a message 4 ends
    at: 10405ms
    disk: { nodes: n1, slowSync: 0s }
  - { id: generated loss 1, at: 10762ms, link: { loss: 5%, to: n1, for: 50ms } }
  - id: generated early purge 1 reads
    at: 11s
    burst: { clients: [c1], keys: [purged 1 1], operations: [read] }
  - id: generated disconnect during a burst 4 requests
    at: 11115ms
    burst: { clients: [c1], keys: [left11115-1], operations: [increment, put], count: 2 }
  - id: generated slow disks on every node 1 ends
    at: 12s
    disk: { nodes: n1, slowSync: 0s }
  - { id: generated troubled join 1 slow ends, at: 12s, disk: { nodes: n2, slow: 0s } }
  - id: generated blackout
    at: 12s
    crash: { nodes: n1, restartAfter: 2591ms, unsynced: torn }
expect: [{ goesQuiet: { within: 45s } }]
