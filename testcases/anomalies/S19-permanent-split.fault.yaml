# yaml-language-server: $schema=../../scenario.schema.json
# A partition lasts until each side has removed the other. Nodes never contact removed members, so
# two clusters remain after it heals.
name: a partition splits the cluster permanently
duration: 10min
cluster: { nodes: 6, membership: { protocol: swim, heal: false } }
network: { latency: 1ms..20ms }
faults:
  - { at: 20s..30s, partition: { groups: [[n1, n2, n3], [n4, n5, n6]], for: 1min } }
expect:
  - viewsAgree
