# yaml-language-server: $schema=../scenario.schema.json
# The workload of production.yaml with four replicas, for `search`.
name: four replicas
duration: 16s
cluster: { nodes: 5, preset: production, replication: { n: 4, r: 3, w: 3 } }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 4
  # c1 and c2 run the client library, with its own timeouts and retries.
  libraryClients: 2
  # Like a gRPC client, c4 retries writes through other nodes with a request ID.
  grpcClients: 1
  from: 1s
  thinkTime: 200ms
  keys: 5
  mix:
    read: 33%
    put: 15%
    delete: 5%
    setIfAbsent: 3%
    compareAndSet: 6%
    increment: 7%
    expire: 6%
    persist: 2%
    change: 14%
    lock: 9%
  timeout: 1s
  # Like a Redis client, c3 never retries a write.
  retries: 2
# The search adds every other check that these settings guarantee.
expect: [viewsAgree, linearizable]
