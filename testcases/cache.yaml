# yaml-language-server: $schema=../scenario.schema.json
# Three clients cache their reads, with the policies ttl (c1), invalidate (c2) and validate (c3).
# To compare the policies, and to test them under generated faults:
#   ./Application compare testcases/cache.yaml --vary workload.cache.policy=none,ttl,invalidate,validate
#   ./Application search testcases/cache.yaml
name: client caches
duration: 16s
cluster: { nodes: 4, preset: production }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 3
  libraryClients: 3
  cache: { policy: mixed, ttl: 5s, prefetch: sequential, prefetchDepth: 2 }
  from: 1s
  ratePerClient: 12/s
  keys: { count: 12, distribution: zipf }
  mix: { read: 85%, put: 13%, delete: 2% }
expect: [cacheCoherent]
