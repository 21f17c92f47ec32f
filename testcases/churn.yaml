# yaml-language-server: $schema=../scenario.schema.json
# A node joins or leaves every 10 s under client load. The ring follows the membership views, so the
# keys of a departed node move to its successors.
name: nodes join and leave
duration: 90s
cluster: { nodes: 8, later: [n6, n7, n8], ring: auto, replication: { n: 3, r: 2, w: 2 } }
network: { latency: 1ms..5ms }
workload: { clients: 3, ratePerClient: 10/s, keys: 20, mix: { read: 60%, update: 40% }, to: 70s }
faults:
  - { at: 10s, start: n6 }
  - { at: 20s, leave: n2 }
  - { at: 30s, start: n7 }
  - { at: 40s, leave: n3 }
  - { at: 50s, start: n8 }
expect:
  - viewsAgree
  - noFalseRemovals
