# A small, fast scenario for long searches of the three cache policies.
name: client caches
duration: 6s
realistic: false
cluster: { nodes: 4, preset: production }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 3
  libraryClients: 3
  cache: { policy: mixed, ttl: 2s, prefetch: sequential, prefetchDepth: 2 }
  from: 1s
  ratePerClient: 12/s
  keys: { count: 6, distribution: zipf }
  mix: { read: 80%, put: 17%, delete: 3% }
expect: [cacheCoherent]
