# Run with --seed 6
name: on a slow disk, a replica refuses a resent accept that it is still storing
duration: 16s
realistic: false
cluster: { nodes: 4, preset: production, replication: { n: 2 } }
network: { latency: 3ms }
disk: { fsync: 15ms }
workload:
  clients: 3
  libraryClients: 3
  from: 1s
  thinkTime: 50ms
  keys: { count: 1000 }
  mix: { increment: 100% }
faults:
  - { at: 2s, disk: { nodes: n1, slowSync: 645ms } }
expect: [healthyQuorumServes]
