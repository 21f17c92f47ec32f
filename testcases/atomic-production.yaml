# yaml-language-server: $schema=../scenario.schema.json
# Atomic operations and TTLs on nodes with the defaults of `serve`. c1 to c3 run the client library,
# which retries writes through other nodes.
name: atomic operations in production
duration: 16s
cluster: { nodes: 5, preset: production }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 5
  libraryClients: 3
  from: 1s
  ratePerClient: 4/s
  keys: 3
  ttl: 500ms
  mix: { read: 45%, put: 15%, delete: 5%, setIfAbsent: 10%, compareAndSet: 5%, increment: 20% }
expect: [linearizable: { budget: 2000000 }]
