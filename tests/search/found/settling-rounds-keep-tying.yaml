# Run with --seed 1
name: the clocks are behind a key's ballots when all replicas close their promises
duration: 25s
realistic: false
cluster: { nodes: 5, preset: production, replication: { n: 5, r: 4, w: 3, timeout: 200ms } }
network: { latency: 35ms, selfMessages: local }
workload:
  operations:
    - { at: 4s, operation: increment, key: a, value: '1', coordinator: n1 }
faults:
  - { at: 2s, clock: { nodes: [n1, n2, n3, n4, n5], step: 1h } }
  - { at: 3s, link: { loss: 100%, messages: [keyAccept], for: 2s } }
  - { at: 5s, clock: { nodes: [n1, n2, n3, n4, n5], step: -1h } }
expect: [{ goesQuiet: { within: 10s } }]
