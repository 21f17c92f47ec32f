# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S24-token-collision.fault.yaml.
# Every node gives the token to the lower address.
name: a token collision is resolved by address
duration: 40s
cluster:
  nodes: 34
  replication: { n: 1, r: 1, w: 1 }
  ring: { policy: auto, ties: address }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
workload:
  operations:
    - { at: 25s..27s, operation: create, key: cart, value: v0, coordinator: n8 }
    - { at: 30s..32s, operation: read, key: cart, coordinator: n34 }
expect:
  - quorumsMeet
