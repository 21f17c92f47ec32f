# One of 16 nodes crashes. docs/guides/which-protocol.md compares the membership protocols on it.
name: one of 16 nodes crashes
duration: 120s
cluster: { nodes: 16 }
network: { latency: 1ms..5ms }
faults: [{ at: 60s..61s, crash: random }]
