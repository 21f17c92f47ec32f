# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S19-permanent-split.fault.yaml.
# Nodes periodically probe removed members, so the clusters merge.
name: a split cluster merges again
duration: 10min
cluster: { nodes: 6, membership: { protocol: swim, heal: true } }
network: { latency: 1ms..20ms }
faults:
  - { at: 20s..30s, partition: { groups: [[n1, n2, n3], [n4, n5, n6]], for: 1min } }
expect:
  - viewsAgree
