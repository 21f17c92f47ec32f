# With --seed 3802, the network reorders a pipeline, and the command that was sent first runs out of time.
duration: 9s
realistic: false
cluster:
  nodes: 6
  preset: production
  replication:
    hints: none
    antiEntropy: { every: 6441ms }
    n: 5
    r: 3
    w: 3
    readRepair: none
    tombstoneGrace: 90s
  zones: { a: [n1, n2], b: [n3, n4], c: [n5, n6] }
  ring: { tokens: 7 }
network:
  latency: { distribution: exponential, floor: 1ms, mean: 20ms }
  zoneLatency: 2ms
  selfMessages: local
  refuseConnections: true
  maxMessageSize: 3409B
disk: { fsync: 54ms }
workload:
  clients: 7
  libraryClients: 1
  grpcClients: 1
  failover: spread
  keys: { count: 1 }
  mix: { read: 70%, delete: 10%, put: 10%, increment: 10% }
  timeout: 10s
  retries: 2
  from: 1s
  to: 6s
  thinkTime: 500ms
faults:
  - id: generated steady writes 1 client 4
    at: 2003ms
    burst: { clients: [c5], keys: [steady4-12], operations: [increment], count: 68, over: 14875ms }
  - id: generated steady writes 1 client 5
    at: 2004ms
    burst: { clients: [c6], keys: [steady5-10], operations: [increment], count: 119, over: 14875ms }
  - id: generated gray slow links 1
    at: 2532ms
    link: { latency: 253ms, from: [n2, n6], to: [n1, n3, n4, n5], for: 14343ms }
  - id: generated pipelines 1 round 1 client 3
    at: 3859ms
    burst: { clients: [c4], keys: [pipeline1-3-17], count: 7, pipeline: true }
expect: [healthyQuorumServes]
