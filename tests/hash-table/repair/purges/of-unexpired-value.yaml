# n4's clock is slow, so its value has not expired. It answers an offer with the value's version,
# which must not count as an acknowledgment of the tombstone.
name: an acknowledgment of a value counts as one of its expiry
duration: 120s
realistic: false
cluster: { nodes: 4, later: [n4], preset: production, replication: { tombstoneGrace: 90s } }
workload:
  operations:
    - { at: 3s, operation: put, key: k, value: old, ttl: 100s, coordinator: n1 }
    - { at: 103200ms, operation: read, key: k, coordinator: n1 }
    - { at: 109s, operation: read, key: k, coordinator: n4 }
faults:
  - { at: 1s, start: n4 }
  - { at: 50s, clock: { nodes: n4, step: -8s } }
  - { at: 102s, addOwner: n4 }
  - { at: 101s, link: { to: n4, messages: [offer], loss: 100%, for: 2500ms } }
  - { at: 102500ms, link: { to: n4, messages: [tombstones], loss: 100%, for: 2s } }
expect: [linearizable, lemmasHold]
