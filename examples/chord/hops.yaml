# The nodes build a ring from three members, and then serve about 2,000 lookups.
name: chord hops
store: ./chord.ts
duration: 27s
# The ring doubles with each join attempt, and stabilization must keep up.
cluster: { nodes: 64, parameters: { check: none, join: 1600ms } }
workload:
  clients: 64
  from: 25s
  to: 26s
  ratePerClient: 32/s
  keys: 10000
  mix: { read: 50%, put: 50% }
expect: [eventually, linearizable]
