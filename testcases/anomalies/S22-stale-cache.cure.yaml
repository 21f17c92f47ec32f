# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S22-stale-cache.fault.yaml.
# The client checks its cached version with a quorum on every read. The `invalidate` policy avoids
# that round trip, but can still be stale until the invalidation arrives.
name: a validated cache is never stale
duration: 7s
cluster: { nodes: 3, preset: production }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
workload:
  clients: 1
  libraryClients: 1
  cache: { policy: validate }
  keys: 1
  mix: { read: 100% }
  thinkTime: 100ms
  from: 2s
  operations:
    - { at: 4s..5s, operation: put, key: k1, value: v2, coordinator: n2 }
expect:
  - linearizable
