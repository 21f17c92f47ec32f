# Run with --seed 626
name: a later write of an expiring key fails first on a full disk
duration: 12s
realistic: false
cluster:
  nodes: 6
  membership: { probeInterval: 63ms, probeTimeout: 32ms, pushPullInterval: 1875ms, joinRetry: 63ms }
  preset: production
  later: [n6]
  ring: { tokens: 6 }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { copyOnWrite: true }
workload:
  clients: 4
  libraryClients: 2
  grpcClients: 1
  keys: { count: 1 }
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
  - { at: 5s, disk: { nodes: n4, full: true } }
  - at: 10s
    link: { latency: { distribution: uniform, min: 1ms, max: 195ms }, for: 800ms }
expect: [invariants]
