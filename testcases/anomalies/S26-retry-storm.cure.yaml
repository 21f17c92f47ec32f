# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S26-retry-storm.fault.yaml.
# A short queue drops what the node could not handle in time, so the remaining work is useful.
name: a short queue ends a retry storm
duration: 35s
cluster:
  nodes: 3
  membership: swim
  replication: { n: 3 }
  cpu: { perMessage: 10ms, queue: 15 }
workload: { clients: 6, ratePerClient: 3/s, keys: 100, retries: 3 }
faults:
  - { at: 10s, slow: { nodes: [n1, n2, n3], by: 10, for: 4s } }
expect:
  - availability: { atLeast: 90%, from: 25s }
