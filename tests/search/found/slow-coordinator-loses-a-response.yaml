# Run with --seed 1123
name: a lossy coordinator's slow rounds postpone the failover of a transaction
duration: 15s
realistic: false
cluster: { nodes: 6, membership: { joinRetry: 63ms }, preset: production, later: [n6] }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms }, selfMessages: local }
disk: { fsync: 9ms }
workload:
  clients: 4
  libraryClients: 2
  grpcClients: 1
  failover: spread
  keys: { count: 1 }
  mix:
    read: 16.5%
    delete: 2.5%
    put: 7.5%
    setIfAbsent: 1.5%
    compareAndSet: 3%
    increment: 3.5%
    expire: 3%
    persist: 1%
    change: 7%
    lock: 4.5%
    transaction: 50%
  from: 1s
  thinkTime: 1600ms
faults:
  - { at: 9s, link: { loss: 30%, from: n4 } }
  - at: 8900ms
    burst:
      clients: [c1, c2, c3, c4]
      keys: [hot4-4]
      operations: [increment]
      count: 27
      over: 7054ms
expect: [healthyQuorumServes]
