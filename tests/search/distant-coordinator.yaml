# A generated run in which n4 is far from the other nodes.
tick: 1ms
duration: 20634ms
realistic: false
cluster:
  nodes: 4
  membership:
    protocol: lifeguard
    introducers: [n1]
    probeInterval: 63ms
    probeTimeout: 32ms
    indirectChecks: 3
    retransmitMult: 4
    suspicionMult: 4
    suspicionMaxTimeoutMult: 6
    awarenessMax: 1
    nacks: true
    buddy: true
    reliablePing: 13ms
    gossipInterval: 13ms
    gossipNodes: 3
    gossipToTheDead: 1875ms
    pushPullInterval: 1875ms
    joinRetry: 63ms
    heal: true
    healInterval: 300ms
    healLimit: 90min
    wire: memberlist
  preset: production
  replication:
    hints: { window: 7052ms, countTowardW: false }
    antiEntropy: { kind: merkle, every: 2075ms }
    n: 3
    r: 2
    w: 2
    timeout: 5s
    offerRetry: 2s
    quorum: strict
    startsSmall: true
    readRepair: blocking
    readFrom: quorum
    clock: hybrid
    atomic: true
    maxClockOffset: 10s
    clockGuard: true
    tombstoneGrace: 4h
  storage:
    kind: log
    fsync: always
    checksum: true
    snapshotEvery: 10000
    renameBeforeTruncate: true
  start: joining
  starts: { nodes: 4, in: 1ms }
  later: []
  ring:
    policy: operator
    hash: murmur3
    tokens: 150
    ties: address
    pending: slot
    streamFrom: replaced
    epochCheck: on
  order: arrival
network:
  latency: { distribution: exponential, floor: 1ms, mean: 3ms }
  maxMessageSize: 3983B
  maxInFlight: 30000
disk: { latency: 0s, maxRecords: 10000000 }
workload:
  clients: 4
  libraryClients: 2
  keys: { count: 3, distribution: uniform }
  mix:
    read: 15%
    update: 0%
    delete: 3%
    put: 10%
    expire: 3%
    change: 4%
    script: 35%
    transaction: 30%
  timeout: 1s
  retries: 2
  backoff: 100ms
  from: 1s
  to: 15999ms
  operations:
    - { at: 20230ms, operation: read, key: k3, value: '', id: final read 1 }
    - { at: 20230ms, operation: read, key: k1, value: '', id: final read 2 }
    - { at: 20230ms, operation: read, key: k2, value: '', id: final read 3 }
    - { at: 20230ms, operation: read, key: hot16, value: '', id: final read 4 }
  announcements: []
  thinkTime: 150ms
faults:
  - id: generated distant node 1
    at: 2s
    link: { latency: 184ms, from: { nodes: [n4] }, to: { nodes: [n1, n2, n3] }, for: 10s }
  - id: generated distant node 1 inbound
    at: 2s
    link: { latency: 184ms, from: { nodes: [n1, n2, n3] }, to: { nodes: [n4] }, for: 10s }
  - id: generated hot key burst 1
    at: 9435ms
    burst:
      clients: [c2, c3, c4]
      keys: [hot16]
      operations: [increment]
      count: 150
      over: 85ms
  - id: final requests 4
    at: 20431ms
    burst:
      clients: [c1]
      keys: [k3, k1, k2, hot16]
      operations: [read, put]
      over: 100ms
      scan: true
expect:
  - linearizable
  - viewsAgree
  - versionsNeverFall
  - quorumsKeepAcknowledged
  - replicasAgree
  - replicated
  - readsAreMonotone
  - healthyQuorumServes
expectFailure: []
