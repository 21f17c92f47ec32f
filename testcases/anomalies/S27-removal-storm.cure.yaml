# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S27-removal-storm.fault.yaml.
# Live nodes are still removed, but the ring stays the same, so no key is copied and the queues drain.
name: a ring that only the operator changes prevents a removal storm
duration: 40s
cluster:
  nodes: 5
  membership: swim
  replication: { n: 3 }
  ring: { hash: murmur3, policy: operator }
  cpu: { perMessage: 15ms }
workload: { clients: 5, ratePerClient: 3/s, keys: 500, retries: 0 }
faults:
  - { at: 8s, slow: { nodes: [n1, n2, n3, n4, n5], by: 10, for: 8s } }
expect:
  - availability: { atLeast: 90%, from: 32s }
