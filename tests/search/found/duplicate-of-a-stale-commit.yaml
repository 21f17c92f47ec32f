# Run with --seed 84316
name: the duplicate of a stale commit arrives after its reply was evicted
duration: 2s
realistic: false
cluster:
  nodes: 1
  preset: production
  replication: { n: 1, r: 1, w: 1 }
  storage: { fsync: batch }
  knobs: { admissionOperations: 1, clientActiveBytes: 1, retriesRepliesPerGeneration: 1 }
network: { latency: 5ms, selfMessages: local, refuseConnections: true }
disk: { fsync: 2ms }
workload:
  clients: 5
  libraryClients: 5
  keys: { count: 1, distribution: zipf }
  mix:
    read: 15%
    put: 15%
    setIfAbsent: 5%
    compareAndSet: 5%
    persist: 5%
    change: 5%
    transaction: 50%
  from: 1s
  thinkTime: 4s
faults:
  - at: 60ms
    link: { latency: { distribution: uniform, min: 1ms, max: 79ms }, to: n1, for: 470ms }
  - { at: 90ms, link: { duplicate: 90%, to: n1, for: 290ms } }
  - { at: 200ms, link: { reorder: 90%, to: n1, for: 400ms } }
  - { at: 360ms, burst: { clients: [c1], keys: [purged 1 1], operations: [put] } }
  - { at: 560ms, link: { hold: true, from: n1, for: 300ms } }
  - at: 790ms
    link: { latency: { distribution: uniform, min: 1ms, max: 4ms }, from: n1, for: 219ms }
  - { at: 1100ms, link: { hold: true, to: n1, for: 600ms } }
  - { at: 1500ms, clock: { nodes: n1, step: 424034ms } }
  - at: 1500ms
    link: { latency: { distribution: uniform, min: 1ms, max: 142ms }, to: n1, for: 700ms }
  - { at: 1600ms, link: { duplicate: 90%, to: n1, for: 900ms } }
expect: [lemmasHold]
