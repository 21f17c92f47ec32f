# A short run of SWIM without a store. The search generates the faults.
name: membership under generated faults
duration: 20s
cluster: { nodes: 5, membership: swim }
network: { latency: { distribution: uniform, min: 1ms, max: 10ms } }
