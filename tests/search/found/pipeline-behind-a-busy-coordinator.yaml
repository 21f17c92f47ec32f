# Run with --seed 35505
name: a failover between two sweeps leaves a pipeline less than the reserve
duration: 9s
realistic: false
cluster:
  nodes: 7
  preset: production
  replication: { hints: { window: 157356ms }, tombstoneGrace: 90s }
  storage: { kind: lsm, snapshotEvery: 16 }
  ring: { tokens: 1 }
network:
  latency: { distribution: uniform, min: 1ms, max: 40ms }
  selfMessages: local
  refuseConnections: true
disk: { fsync: 66ms, copyOnWrite: true }
workload:
  clients: 7
  libraryClients: 1
  grpcClients: 5
  failover: spread
  keys: { count: 10 }
  mix: { read: 60%, put: 30%, compareAndSet: 10% }
  timeout: 10s
  retries: 0
  from: 1s
  ratePerClient: 7/s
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
      operations: [increment]
      count: 119
      over: 14875ms
  - id: generated gray slow links 1
    at: 2252ms
    link: { latency: 143ms, from: n7, to: [n1, n2, n3, n4, n5, n6], for: 14623ms }
  - id: generated gray partition 1
    at: 2755ms
    partition: { groups: [n7, [n6, n3, n2, n5]], for: 14120ms }
  - id: generated pipelines 1
    at: 3859ms
    burst: { clients: [c2], keys: [pipeline1-1-15], count: 6, pipeline: true }
  - id: generated pipelines 1 round 1 client 6
    at: 3859ms
    burst: { clients: [c7], keys: [pipeline1-6-14], count: 5, pipeline: true }
expect: [healthyQuorumServes]
