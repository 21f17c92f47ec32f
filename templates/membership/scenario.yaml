# yaml-language-server: $schema=./scenario.schema.json
name: a node crashes on a lossy network
protocol: ./protocol.ts
duration: 90s
cluster: { nodes: 5 }
network: { latency: 10ms, loss: 1% }
faults: [{ at: 20s, crash: n3 }]
expect: [viewsAgree, failedRemoved, noFalseRemovals]
