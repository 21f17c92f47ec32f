# yaml-language-server: $schema=../../scenario.schema.json
# n8 and n34 hash to the same token. A node breaks the tie in favor of the member that it discovered
# first, so each of the two picks itself. They agree on the members, but not on who stores the key.
name: two nodes claim the same token
duration: 40s
cluster:
  nodes: 34
  replication: { n: 1, r: 1, w: 1 }
  ring: { policy: auto, ties: arrival }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
workload:
  operations:
    - { at: 25s..27s, operation: create, key: cart, value: v0, coordinator: n8 }
    - { at: 30s..32s, operation: read, key: cart, coordinator: n34 }
expect:
  - quorumsMeet
