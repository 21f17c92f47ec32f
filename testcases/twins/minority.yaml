# yaml-language-server: $schema=../../scenario.schema.json
# Same as ../minority.yaml, but with W = 1. Reads on one side of the partition miss writes that were
# acknowledged on the other side.
name: a partitioned minority misses writes
duration: 60s
cluster: { nodes: 5, membership: heartbeat, replication: { n: 3, r: 2, w: 1 } }
network: { latency: { distribution: exponential, floor: 1ms, mean: 5ms }, loss: 1% }
workload:
  { clients: 3, ratePerClient: 50/s, keys: 20, mix: { read: 50%, update: 40%, delete: 10% } }
faults:
  - { at: 10s, partition: { groups: [[n1, n2], [n3, n4, n5]], for: 15s } }
  - { at: 12s, crash: { replica: primary, of: 'user:7', restartAfter: 20s } }
  - { at: 5s, link: { from: n1, to: n3, loss: 30%, for: 25s } }
expect:
  - viewsAgree: { within: 10s, after: lastFault }
expectFailure:
  - acknowledgedWritesSurvive
