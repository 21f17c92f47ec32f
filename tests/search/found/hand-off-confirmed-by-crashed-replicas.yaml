# Run with --seed 111746
name: the last holder of a key drops it on the confirmations of replicas that have just crashed
duration: 16s
realistic: false
cluster:
  nodes: 9
  membership:
    protocol: swim
    probeInterval: 167ms
    probeTimeout: 84ms
    joinRetry: 167ms
    healInterval: 800ms
  replication: { n: 4, r: 3, w: 3, clock: vector }
  storage: { kind: log }
  later: [n9]
  ring: { policy: auto }
network: { latency: { distribution: uniform, min: 1ms, max: 40ms } }
disk: { fsync: 31ms }
workload:
  clients: 1
  keys: { count: 2 }
  mix: { read: 60%, update: 10%, delete: 10%, put: 20% }
  retries: 0
  from: 1s
  thinkTime: 100ms
faults:
  - { at: 854ms, crash: { nodes: [n6, n7, n4, n8, n1, n2], restartAfter: 1ms } }
  - { at: 889ms, crash: { nodes: n7, restartAfter: 4ms } }
  - { at: 920ms, crash: { nodes: n1, restartAfter: 2200ms } }
  - { at: 1900ms, start: n9 }
  - { at: 3600ms, crash: { nodes: n2, restartAfter: 2s } }
  - { at: 4800ms, crash: { nodes: n1, restartAfter: 2s } }
  - id: crash at 5221ms
    at: 5s
    crash: { nodes: [n3, n4, n5, n6, n7, n8], restartAfter: 30ms, unsynced: lost }
  - { at: 6180ms, crash: [n8, n5, n4, n6] }
expect: [stabilizes]
