# Run with --seed 1
name: accepts wait for snapshots on slow disks, so a failover would interrupt every round
duration: 11s
realistic: false
cluster: { nodes: 3, preset: production, storage: { snapshotEvery: 2 } }
workload: { clients: 4, keys: { count: 1 }, thinkTime: 3s }
faults:
  - { at: 3s, disk: { nodes: [n1, n2, n3], slowSync: 386ms } }
expect: [healthyQuorumServes]
