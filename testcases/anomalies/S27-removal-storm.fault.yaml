# yaml-language-server: $schema=../../scenario.schema.json
# Five nodes are ten times slower for 8 s. Probes wait in the queues, so live nodes are removed. With
# the ring policy `auto`, each removal and return copies keys, which delays the next probes.
name: busy nodes remove each other
duration: 40s
cluster:
  nodes: 5
  membership: swim
  replication: { n: 3 }
  ring: { hash: murmur3, policy: auto }
  cpu: { perMessage: 15ms }
workload: { clients: 5, ratePerClient: 3/s, keys: 500, retries: 0 }
faults:
  - { at: 8s, slow: { nodes: [n1, n2, n3, n4, n5], by: 10, for: 8s } }
expect:
  - availability: { atLeast: 90%, from: 32s }
