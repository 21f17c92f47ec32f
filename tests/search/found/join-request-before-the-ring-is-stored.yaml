# Run with --seed 37413
name: a request to join arrives while the ring with that join is not yet stored
duration: 6s
realistic: false
cluster:
  nodes: 6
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
  replication: { hints: none, antiEntropy: none, tombstoneGrace: 7019352ms, maxMemory: 1048576B }
  storage: { snapshotEvery: 40 }
  later: [n6]
network:
  latency: { distribution: exponential, floor: 1ms, mean: 5ms }
  selfMessages: local
  refuseConnections: true
  maxMessageSize: 3983B
workload:
  clients: 5
  libraryClients: 4
  grpcClients: 1
  failover: spread
  keys: { count: 36 }
  mix: { read: 25%, update: 5%, delete: 5%, put: 10%, change: 5%, transaction: 50% }
  retries: 2
  from: 1s
  thinkTime: 125ms
faults:
  - id: generated dead ring member removal 1 missed writes
    at: 2s
    link: { loss: 100%, to: n5, messages: [replicaRequest, copy], for: 250ms }
  - id: generated power failure after a response 1 slow syncs
    at: 2125ms
    disk: { nodes: [n1, n2, n3, n4, n5], slowSync: 5ms }
  - id: generated early purge 1 hold
    at: 2200ms
    link: { hold: true, to: n3, messages: [replicaRequest, copy], for: 3200ms }
  - id: generated early purge 1 puts
    at: 2240ms
    burst:
      clients: [c1]
      keys: [purged 1 7, purged 2 3, purged 3 1, purged 4 9, purged 5 13]
      operations: [put]
  - id: 'generated power failure after a response 1 #1'
    at: 2247ms
    crash: { nodes: [n1, n2, n3, n4, n5], restartAfter: 6ms, unsynced: torn }
  - { id: generated dead ring member removal 1, at: 2250ms, removeOwner: { node: n2 } }
  - id: generated power failure after a response 1 ends
    at: 2314ms
    disk: { nodes: [n1, n2, n3, n4, n5], slowSync: 0s }
  - id: generated troubled join 1 unreachable
    at: 2342ms
    link:
      loss: 100%
      to: n6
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
      for: 999ms
  - id: generated troubled join 1 slow
    at: 2342ms
    link: { hold: true, to: n6, messages: [streamKeys, copy], for: 3658ms }
  - { id: generated troubled join 1, at: 2342ms, start: n6 }
  - { id: generated clock drift 1, at: 2375ms, clock: { nodes: n3, drift: 381ppm } }
  - { id: generated clock drift 2, at: 2500ms, clock: { nodes: n4, drift: -18153ppm } }
  - id: generated early purge 1 deletes
    at: 2600ms
    burst:
      clients: [c1]
      keys: [purged 1 7, purged 2 3, purged 3 1, purged 4 9, purged 5 13]
      operations: [delete]
  - { id: generated crash loop 1 slow disk, at: 2625ms, disk: { nodes: n5, slow: 1ms } }
  - { id: 'generated crash loop 1 #1', at: 2625ms, crash: { nodes: n5, restartAfter: 1ms } }
  - id: generated early purge 1 fill
    at: 2640ms
    burst:
      clients: [c4, c5, c3]
      keys: [full1-17, full2-1, full3-5, full4-3]
      operations: [put, read, put, delete]
      valueSize: 262144B
      over: 2160ms
  - { id: 'generated crash loop 1 #2', at: 2646ms, crash: { nodes: n5, restartAfter: 1ms } }
  - { id: 'generated crash loop 1 #3', at: 2667ms, crash: { nodes: n5, restartAfter: 1ms } }
  - { id: 'generated crash loop 1 #4', at: 2688ms, crash: { nodes: n5, restartAfter: 1ms } }
  - { id: 'generated crash loop 1 #5', at: 2709ms, crash: { nodes: n5, restartAfter: 1ms } }
  - { id: 'generated crash loop 1 #6', at: 2730ms, crash: { nodes: n5, restartAfter: 1ms } }
  - id: generated power failure after a response 2 slow syncs
    at: 2750ms
    disk: { nodes: [n1, n2, n3, n4, n5], slowSync: 44ms }
  - { id: 'generated crash loop 1 #7', at: 2751ms, crash: { nodes: n5, restartAfter: 1ms } }
  - { id: 'generated crash loop 1 #8', at: 2772ms, crash: { nodes: n5, restartAfter: 1ms } }
  - { id: generated crash loop 1 ends, at: 2790ms, disk: { nodes: n5, slow: 0s } }
  - id: 'generated power failure after a response 2 #1'
    at: 2799ms
    crash: { nodes: [n1, n2, n3, n4, n5], restartAfter: 1ms, unsynced: torn }
  - id: generated ring change with bare quorums 1
    at: 2820ms
    link: { loss: 100%, to: n5, messages: [replicaRequest, keyAccept, copy], for: 1500ms }
  - id: generated ring change with bare quorums 1 writes
    at: 2820ms
    burst:
      clients: [c1]
      keys:
        - moved1
        - moved2
        - moved3
        - moved4
        - moved5
        - moved6
        - moved7
        - moved8
        - moved9
        - moved10
        - moved11
        - moved12
        - moved13
        - moved14
        - moved15
        - moved16
        - moved17
        - moved18
        - moved19
        - moved20
        - moved21
        - moved22
        - moved23
        - moved24
      operations: [increment]
      over: 1s
  - { id: generated clock drift 1 ends, at: 2875ms, clock: { nodes: n3, drift: 0ppm } }
  - { id: generated clock drift 2 ends, at: 2890ms, clock: { nodes: n4, drift: 0ppm } }
  - id: generated early purge 1
    at: 3s
    clock: { nodes: [n1, n2, n3, n4, n5], step: 3459233ms }
  - id: generated power failure on a full disk 1 power off
    at: 3097ms
    crash: { nodes: n1, restartAfter: 67ms, unsynced: lost }
  - id: generated partition 1
    at: 3125ms
    partition: { groups: [[n4, n5], [n1, n2, n3]], oneWay: true, for: 500ms }
  - id: generated power failure after a response 2 ends
    at: 3250ms
    disk: { nodes: [n1, n2, n3, n4, n5], slowSync: 0s }
  - id: generated ring change with bare quorums 1 remove
    at: 3320ms
    removeOwner: { node: n3, by: n5 }
  - id: generated competing ring changes 1 lost accepts
    at: 3375ms
    link: { loss: 100%, from: n2, to: [n3, n1], messages: [ringAccept], for: 227ms }
  - { id: generated competing ring changes 1, at: 3375ms, removeOwner: { node: n2, by: n2 } }
  - id: generated competing ring changes 1 crash
    at: 3377ms
    crash: { nodes: n2, restartAfter: 1ms }
  - id: generated competing ring changes 1 second
    at: 3377ms
    removeOwner: { node: n4, by: n3 }
  - { id: generated crash loop 2 slow disk, at: 3500ms, disk: { nodes: n5, slow: 2ms } }
  - { id: 'generated crash loop 2 #1', at: 3500ms, crash: { nodes: n5, restartAfter: 1ms } }
  - { id: 'generated crash loop 2 #2', at: 3523ms, crash: { nodes: n5, restartAfter: 1ms } }
  - { id: 'generated crash loop 2 #3', at: 3546ms, crash: { nodes: n5, restartAfter: 1ms } }
  - { id: 'generated crash loop 2 #4', at: 3569ms, crash: { nodes: n5, restartAfter: 1ms } }
  - { id: 'generated crash loop 2 #5', at: 3592ms, crash: { nodes: n5, restartAfter: 1ms } }
  - id: generated competing ring changes 1 second ends
    at: 3602ms
    addOwner: { node: n4, by: n3 }
  - { id: 'generated crash loop 2 #6', at: 3615ms, crash: { nodes: n5, restartAfter: 1ms } }
  - { id: 'generated crash loop 2 #7', at: 3638ms, crash: { nodes: n5, restartAfter: 1ms } }
  - { id: generated crash loop 2 ends, at: 3652ms, disk: { nodes: n5, slow: 0s } }
  - id: generated ring change with bare quorums 1 add
    at: 3820ms
    addOwner: { node: n3, by: n5 }
  - id: generated power failure on a full disk 2 power off
    at: 3980ms
    crash: { nodes: n5, restartAfter: 186ms, unsynced: torn }
  - id: generated competing ring changes 2 lost accepts
    at: 4375ms
    link: { loss: 100%, from: n4, to: [n5, n3, n2], messages: [ringAccept], for: 138ms }
  - { id: generated competing ring changes 2, at: 4375ms, removeOwner: { node: n2, by: n4 } }
  - id: generated competing ring changes 2 second
    at: 4437ms
    removeOwner: { node: n4, by: n5 }
  - id: generated full disk 1
    at: 4500ms
    disk: { nodes: [n5, n4, n3, n2, n1], full: true }
  - id: generated competing ring changes 2 second ends
    at: 4513ms
    addOwner: { node: n4, by: n2 }
  - { id: generated ring member removal 1, at: 4625ms, removeOwner: { node: n1, by: n3 } }
  - id: generated ring change with lost consensus messages 1 removal
    at: 4750ms
    removeOwner: { node: n3, by: n5 }
  - id: generated early purge 1 ends
    at: 4800ms
    clock: { nodes: [n1, n2, n3, n4, n5], step: -3459233ms }
  - { id: generated troubled join 1 cancel, at: 4888ms, removeOwner: { node: n6, by: n2 } }
  - id: generated full disk 1 ends
    at: 5s
    disk: { nodes: [n5, n4, n3, n2, n1], full: false }
  - { id: generated ring member removal 2, at: 5s, removeOwner: { node: n1, by: n1 } }
  - id: generated partition 2
    at: 5125ms
    partition: { groups: [[n4, n1], [n2, n3, n5]], oneWay: false, for: 135ms }
  - id: generated ring change with lost consensus messages 1 removal ends
    at: 5250ms
    addOwner: { node: n3, by: n1 }
  - id: generated ring change with lost consensus messages 2 removal
    at: 5250ms
    removeOwner: { node: n2, by: n5 }
  - id: generated ring change with lost consensus messages 2 removal ends
    at: 5409ms
    addOwner: { node: n2, by: n2 }
  - id: generated ring member replacement 2 crash
    at: 5432ms
    crash: { nodes: n5, restartAfter: 84ms }
  - id: generated dead ring member removal 2 missed writes
    at: 5500ms
    link: { loss: 100%, to: n4, messages: [replicaRequest, copy], for: 98ms }
  - id: generated dead ring member removal 2 crash
    at: 5598ms
    crash: { nodes: n5, restartAfter: 98ms }
  - id: generated dead ring member removal 2
    at: 5598ms
    removeOwner: { node: n5, by: n4 }
  - id: generated early purge 1 reads
    at: 5600ms
    burst:
      clients: [c1]
      keys: [purged 1 7, purged 2 3, purged 3 1, purged 4 9, purged 5 13]
      operations: [read]
  - id: generated full disk 2
    at: 5875ms
    disk: { nodes: [n3, n5, n1, n4, n2], full: true }
expect: [invariants]
