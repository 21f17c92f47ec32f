# ringsim search examples/quorum-store.yaml
store: ./quorum-store.ts
duration: 40s
cluster: { nodes: 6, replication: { n: 3, r: 2, w: 2, offerRetry: 1s } }
network: { latency: 10ms }
workload:
  clients: 3
  from: 5s
  to: 25s
  ratePerClient: 5/s
  keys: 10
  mix: { read: 60%, put: 30%, delete: 10% }
  retries: 0
expect: [stabilizes, readsWereWritten]
