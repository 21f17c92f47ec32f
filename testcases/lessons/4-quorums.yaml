# yaml-language-server: $schema=../../scenario.schema.json
# A write waits for W = 2 of a key's N = 3 replicas, and a read for R = 2. Since R + W > N, every
# read meets a replica that has the latest successful write.
#
# 1. Press Play. n3 is cut off from 8 s to 11 s, and misses the write that turns mango from green to
#    ripe. The read through n3 at 14 s still returns ripe, which it learns from a second replica.
# 2. Change `r: 2` to `r: 1` below. That read now returns the stale value, green. Undo the change.
# 3. Go to 20 s, crash n1 and n2, and read mango. One replica is no quorum, so the read fails.
name: Quorums
duration: 40s
cluster:
  nodes: 5
  ring: { hash: murmur3, tokens: 1 }
  replication: { n: 3, r: 2, w: 2, timeout: 2s }
network: { latency: 300ms, selfMessages: local }
workload:
  operations:
    - { at: 4s, operation: put, key: mango, value: green, coordinator: n5 }
    - { at: 9s, operation: put, key: mango, value: ripe, coordinator: n5 }
    - { at: 14s, operation: read, key: mango, coordinator: n3 }
faults:
  - { at: 8s, partition: { groups: [n3, [n1, n2, n4, n5]], for: 3s } }
