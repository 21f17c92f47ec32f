# yaml-language-server: $schema=../scenario.schema.json
# n1 receives messages but cannot send any. The other nodes suspect it until the partition heals.
name: a one-way partition
duration: 60s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2 } }
workload: { clients: 3, ratePerClient: 20/s, keys: 20, mix: { read: 60%, update: 40% }, to: 50s }
faults:
  - { at: 15s, partition: { groups: [n1, [n2, n3, n4, n5]], oneWay: true, for: 10s } }
expect:
  - viewsAgree
  - noFalseRemovals
  - acknowledgedWritesSurvive
