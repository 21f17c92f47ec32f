# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S21-introducer-lost.fault.yaml.
# The two introducers' clusters merge, and later nodes join through the survivor.
name: one of two introducers fails
duration: 10min
cluster: { nodes: 6, later: [n5, n6], membership: { protocol: swim, introducers: [n1, n2] } }
network: { latency: 1ms..20ms }
faults:
  - { at: 0ms, partition: { groups: [[n1], [n2]], for: 10s } }
  - { at: 40s..50s, crash: n1 }
  - { at: 60s, start: [n5, n6] }
expect:
  - viewsAgree
