# Run with --seed 1
name: new keys are written while the purge marks are in the future
duration: 60s
realistic: false
cluster: { nodes: 5, preset: production, replication: { tombstoneGrace: 90s } }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 4
  libraryClients: 2
  grpcClients: 1
  from: 1s
  thinkTime: 200ms
  keys: 60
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
  retries: 2
expect: [healthyQuorumServes]
faults:
  - { at: 3s, clock: { nodes: [n1, n2, n3, n4, n5], step: 60min } }
  - { at: 14s, clock: { nodes: [n1, n2, n3, n4, n5], step: 10min } }
  - { at: 28s, clock: { nodes: [n1, n2, n3, n4, n5], step: -70min } }
