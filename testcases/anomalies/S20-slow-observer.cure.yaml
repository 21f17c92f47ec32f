# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S20-slow-observer.fault.yaml.
# Lifeguard waits up to 36 s unless other nodes confirm a suspicion, and a node probes less often
# while its probes fail. That prevents at least 90% of these removals.
name: Lifeguard limits false removals by a slow node
duration: 150s
cluster: { nodes: 32, membership: { protocol: lifeguard } }
network: { latency: 1ms..5ms }
faults:
  - { at: 20s..30s, link: { to: n9, latency: 8s, for: 1min } }
expect:
  - noFalseRemovals: { except: [n9], atMost: 5 }
