# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S04-clock-ahead.fault.yaml.
# A hybrid clock never falls behind a timestamp that it has seen, so the later write wins.
name: a hybrid clock tolerates clock skew
duration: 15s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2, clock: hybrid } }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 7s, clock: { nodes: n2, step: 5s } }
workload:
  operations:
    - { at: 6s..6500ms, operation: create, key: cart, value: v0, coordinator: n3 }
    - { at: 8s..8500ms, operation: update, key: cart, value: v1, coordinator: n2 }
    - { at: 9s..9500ms, operation: update, key: cart, value: v2, coordinator: n1 }
    - { at: 10s..11s, operation: read, key: cart, coordinator: n3 }
expect:
  - acknowledgedWritesSurvive
