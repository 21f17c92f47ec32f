# A small Chord ring. `search` adds crashes, restarts and joins.
name: chord
store: ./chord.ts
duration: 8s
cluster: { nodes: 6 }
network: { latency: { distribution: uniform, min: 1ms, max: 10ms } }
workload: { clients: 1, from: 0s, to: 2s, ratePerClient: 5/s, keys: 10, mix: { put: 100% } }
expect: [invariants, eventually]
