protocol: ./spanning-tree.ts
duration: 15s
cluster: { nodes: 6 }
network: { latency: 5ms }
faults: [{ at: 2s, crash: n2 }]
