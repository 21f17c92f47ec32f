store: ./callbacks.js
duration: 5s
cluster: { nodes: 3, replication: {} }
workload:
  { clients: 3, from: 100ms, ratePerClient: 5/s, keys: 1, retries: 0, mix: { read: 50%, put: 50% } }
expect: [linearizable]
