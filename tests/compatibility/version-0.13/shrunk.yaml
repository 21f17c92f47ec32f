name: c
seed: 1
protocol: ../counter.js
duration: 2s
cluster: { nodes: 2, membership: { protocol: counter } }
faults: [ { at: 1s, crash: { nodes: n2, restartAfter: 100ms } } ]
addEventually: false
