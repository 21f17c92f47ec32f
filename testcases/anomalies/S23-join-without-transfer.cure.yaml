# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S23-join-without-transfer.fault.yaml.
# The previous owner copies each key to the new owner before it drops its own copy.
name: a joining node receives its keys
duration: 30s
cluster:
  nodes: 4
  later: [n4]
  ring: { hash: murmur3, tokens: 1 }
  replication: { n: 1, rebalance: true }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 8s, start: n4 }
  - { at: 12s..13s, addOwner: n4 }
workload:
  operations:
    - { at: 6s..7s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 6s..7s, operation: create, key: list, value: v0, coordinator: n1 }
    - { at: 15s..20s, operation: read, key: cart, coordinator: n1 }
    - { at: 15s..20s, operation: read, key: list, coordinator: n1, id: read-list }
expect:
  - outcome: { operation: read-list, is: ok }
