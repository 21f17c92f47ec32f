# Run with --seed 714585
name: repair spreads the record of a round that only its coordinator has accepted
duration: 5s
realistic: false
cluster:
  nodes: 5
  membership: { probeInterval: 63ms, probeTimeout: 32ms, gossipInterval: 13ms, joinRetry: 63ms }
  preset: production
  ring: { tokens: 4 }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 6
  keys: { count: 5 }
  mix:
    read: 33%
    delete: 5%
    put: 15%
    setIfAbsent: 3%
    compareAndSet: 6%
    increment: 7%
    expire: 6%
    persist: 2%
    change: 14%
    lock: 9%
  from: 1s
  thinkTime: 200ms
faults:
  - { at: 2978ms, partition: { groups: [n2, [n1, n4]], for: 10s } }
  - { at: 3440ms, link: { loss: 60%, from: n2, to: [n1, n3, n4, n5], for: 10s } }
expect: [healthyQuorumServes]
