# yaml-language-server: $schema=../../scenario.schema.json
# The only introducer (seed node) crashes permanently. Two nodes that start after the crash cannot
# join the cluster.
name: the only introducer fails
duration: 10min
cluster: { nodes: 6, later: [n5, n6], membership: { protocol: swim, introducers: [n1] } }
network: { latency: 1ms..20ms }
faults:
  - { at: 0ms, partition: { groups: [[n1], [n2]], for: 10s } }
  - { at: 40s..50s, crash: n1 }
  - { at: 60s, start: [n5, n6] }
expect:
  - viewsAgree
