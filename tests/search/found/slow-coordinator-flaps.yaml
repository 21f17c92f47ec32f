# Run with --seed 23889
name: a slow coordinator is out of the view when it is found to be slow
duration: 27s
realistic: false
cluster:
  nodes: 4
  membership:
    probeInterval: 50ms
    probeTimeout: 25ms
    suspicionMaxTimeoutMult: 3
    reliablePing: 10ms
    gossipInterval: 10ms
    gossipToTheDead: 1500ms
    pushPullInterval: 1500ms
    joinRetry: 50ms
    healInterval: 40ms
    healLimit: 72min
  preset: production
  replication:
    hints: { window: 113ms }
    antiEntropy: { every: 1986ms }
    timeout: 8s
    tombstoneGrace: 90s
  storage: { kind: lsm, snapshotEvery: 35 }
  ring: { tokens: 15 }
network: { latency: 2ms, maxMessageSize: 1925B }
disk: { fsync: 1ms, copyOnWrite: true }
workload:
  clients: 5
  libraryClients: 1
  grpcClients: 1
  keys: { count: 36, distribution: zipf }
  mix: { read: 70%, delete: 10%, put: 20% }
  timeout: 16s
  retries: 2
  from: 1s
  to: 14s
  thinkTime: 100ms
faults:
  - id: generated steady writes 1
    at: 2s
    burst:
      clients: [c2]
      keys:
        - steady1-1
        - steady1-2
        - steady1-3
        - steady1-4
        - steady1-5
        - steady1-6
        - steady1-7
        - steady1-8
        - steady1-9
        - steady1-10
        - steady1-11
        - steady1-12
        - steady1-13
        - steady1-14
        - steady1-15
        - steady1-16
        - steady1-17
        - steady1-18
        - steady1-19
        - steady1-20
      operations: [put, increment]
      count: 125
      over: 25s
  - id: generated steady writes 1 client 3
    at: 2002ms
    burst:
      clients: [c4]
      keys:
        - steady3-1
        - steady3-2
        - steady3-3
        - steady3-4
        - steady3-5
        - steady3-6
        - steady3-7
        - steady3-8
        - steady3-9
        - steady3-10
        - steady3-11
        - steady3-12
        - steady3-13
        - steady3-14
        - steady3-15
        - steady3-16
        - steady3-17
        - steady3-18
        - steady3-19
        - steady3-20
      operations: [increment]
      count: 125
      over: 25s
  - id: generated gray slow links 1
    at: 4078ms
    link: { latency: 491ms, from: [n1, n2, n3], to: n4, for: 22922ms }
  - id: generated gray partition 1
    at: 4889ms
    partition: { groups: [n4, [n3, n1]], for: 22111ms }
expect: [healthyQuorumStaysFast]
