# yaml-language-server: $schema=../../scenario.schema.json
# For one minute, n9 receives every message 8 s late. n9 suspects healthy members, and their
# refutations arrive only after its 6 s suspicion timeout has expired. As a result, healthy members
# are removed about 50 times.
name: a slow node removes healthy nodes
duration: 150s
cluster: { nodes: 32, membership: { protocol: swim } }
network: { latency: 1ms..5ms }
faults:
  - { at: 20s..30s, link: { to: n9, latency: 8s, for: 1min } }
expect:
  - noFalseRemovals: { except: [n9], atMost: 5 }
