# yaml-language-server: $schema=../../scenario.schema.json
# A client caches a value for 5 s, and keeps returning it after another writer has overwritten it,
# even though quorums intersect.
name: a cache returns an overwritten value
duration: 7s
cluster: { nodes: 3, preset: production }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
workload:
  clients: 1
  libraryClients: 1
  cache: { policy: ttl }
  keys: 1
  mix: { read: 100% }
  thinkTime: 100ms
  from: 2s
  operations:
    - { at: 4s..5s, operation: put, key: k1, value: v2, coordinator: n2 }
expect:
  - linearizable
