# Run with --seed 20886
name: four attempts of a call each go to a node that has just crashed
duration: 13s
realistic: false
cluster: { nodes: 5, preset: production, replication: { tombstoneGrace: 90s } }
workload:
  clients: 6
  libraryClients: 1
  grpcClients: 0
  keys: { count: 40 }
  mix:
    read: 80%
    update: 3.333333333333333%
    put: 3.333333333333333%
    setIfAbsent: 3.333333333333333%
    increment: 3.333333333333333%
    expire: 3.333333333333333%
    persist: 3.333333333333333%
  from: 1s
  to: 10s
  ratePerClient: 1/96 ticks
faults:
  - id: 'generated rolling restart 1 #1 #1'
    at: 2s
    crash: { nodes: n5, restartAfter: 790ms }
  - { id: generated slow links 1, at: 2s, link: { latency: 52ms, for: 7s } }
  - id: 'generated rolling restart 1 #1 #2'
    at: 3011ms
    crash: { nodes: n3, restartAfter: 790ms }
  - id: 'generated rolling restart 1 #1 #4'
    at: 5033ms
    crash: { nodes: n4, restartAfter: 790ms }
  - id: 'generated rolling restart 1 #2 #3'
    at: 8066ms
    crash: { nodes: n2, restartAfter: 790ms }
expect: [healthyQuorumServes]
