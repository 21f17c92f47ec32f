# yaml-language-server: $schema=../scenario.schema.json
# In a cluster without atomic operations, gRPC clients retry their writes through other nodes. They
# time out so early that many retries overlap with the first attempt.
name: gRPC retries without atomic operations
duration: 6s
cluster: { nodes: 4, preset: production, replication: { atomic: false } }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 4
  grpcClients: 4
  from: 1s
  thinkTime: 60ms
  keys: 2
  mix: { read: 55%, put: 35%, delete: 10% }
  timeout: 40ms
  backoff: 10ms
expect: [acknowledgedWritesSurvive, linearizable]
