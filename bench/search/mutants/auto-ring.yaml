# The ring of the course, whose keys follow the membership views. It lists no checks.
duration: 60s
realistic: false
cluster: { nodes: 6, ring: auto, replication: { n: 3, r: 2, w: 2, clock: wall } }
workload:
  clients: 3
  from: 5s
  ratePerClient: 2/s
  keys: 20
  mix: { read: 50%, put: 40%, delete: 10% }
  retries: 0
