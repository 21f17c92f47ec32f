# yaml-language-server: $schema=./scenario.schema.json
name: a node crashes while clients read and write
store: ./store.ts
duration: 40s
# offerRetry is the store's `retryTicks`. Frequent retries of every key make runs slow.
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2, offerRetry: 1s } }
network: { latency: 10ms }
workload:
  clients: 3
  from: 5s
  ratePerClient: 5/s
  keys: 10
  mix: { read: 60%, put: 30%, delete: 10% }
  retries: 0
faults: [{ at: 10s, crash: n3 }]
# A partition can make any read stale, because its sides have different rings. A search therefore
# adds `acknowledgedWritesSurvive` and `deletesStayDeleted` only to the runs in which they must hold.
expect:
  - stabilizes
  - readsWereWritten
  - availability: { atLeast: 80% }
