# yaml-language-server: $schema=../scenario.schema.json
# A partition separates two of five nodes for 15 s. The majority keeps serving, and the views
# converge after the partition heals.
name: a minority is cut off and heals
duration: 60s
cluster: { nodes: 5, membership: heartbeat, replication: { n: 3, r: 2, w: 2 } }
network: { latency: { distribution: exponential, floor: 1ms, mean: 5ms }, loss: 1% }
workload:
  { clients: 3, ratePerClient: 50/s, keys: 20, mix: { read: 50%, update: 40%, delete: 10% } }
faults:
  - { at: 10s, partition: { groups: [[n1, n2], [n3, n4, n5]], for: 15s } }
  - { at: 12s, crash: { replica: primary, of: 'user:7', restartAfter: 20s } }
  - { at: 5s, link: { from: n1, to: n3, loss: 30%, for: 25s } }
expect:
  - viewsAgree: { within: 10s, after: lastFault }
  - acknowledgedWritesSurvive
