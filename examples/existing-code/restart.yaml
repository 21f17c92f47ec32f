# A restarted member counts from 0 again, so its peer drops it.
name: gossip restart
protocol: ./adapter.js
duration: 15s
cluster: { nodes: 2 }
faults: [{ at: 10s, crash: { nodes: n1, restartAfter: 100ms } }]
expectFailure: [eventually]
