# The nodes build a ring from three members, and then serve about 2,000 lookups.
name: chord hops
store: ./chord.ts
duration: 16s
cluster: { nodes: 64, parameters: { check: none } }
workload:
  clients: 64
  from: 14500ms
  to: 15500ms
  ratePerClient: 32/s
  keys: 10000
  mix: { read: 50%, put: 50% }
expect: [eventually, linearizable]
