duration: 10s
realistic: false
cluster: { nodes: 3, preset: production }
workload:
  {
    clients: 2,
    ratePerClient: 4/s,
    keys: 6,
    from: 2s,
    to: 8s,
    retries: 0,
    mix: { read: 30%, put: 70% },
  }
faults:
  - { id: decoy-loss, at: 3s, link: { from: n2, to: n3, loss: 10%, for: 4s } }
  - { id: real-slow-sync, at: 4s, disk: { nodes: [n2, n3], slowSync: 1500ms } }
  - { id: decoy-clock, at: 4s, clock: { nodes: n2, step: 50ms } }
expect:
  - availability: { atLeast: 85% }
