# yaml-language-server: $schema=../../scenario.schema.json
# Each key is stored on N = 3 nodes, its replicas. A write waits until W = 2 of them have answered,
# and a read until R = 2 have; such a group is a quorum. Since R + W > N, every successful read
# hears from a replica that has the latest successful write.
#
# 1. Press Play. n3 is cut off from 8 s to 11 s, and misses the write at 9 s that turns the key
#    mango from green to ripe. At 14 s, n3 begins a read of mango. Its own copy is stale, but it
#    waits for a second answer, and by 15 s it has returned ripe.
# 2. To lower R, change `r: 2` to `r: 1`. Go to 14 s: one answer is now enough, so n3 returns its
#    own stale value, green. Then change `r: 1` to `r: 2` again.
# 3. Go to 20 s. Click n1 and Crash, then n2 and Crash, and then click Read. Only one replica
#    answers, which is fewer than R, so the read fails. Unlike in lesson 3, a removal does not
#    change this ring: at 45 s, n1 and n2 have been removed, yet they are still replicas.
name: Quorums
duration: 50s
cluster:
  nodes: 5
  ring: { hash: murmur3, tokens: 1 }
  replication: { n: 3, r: 2, w: 2, timeout: 2s }
network: { latency: 300ms }
workload:
  operations:
    - { at: 4s, operation: put, key: mango, value: green, coordinator: n5 }
    - { at: 9s, operation: put, key: mango, value: ripe, coordinator: n5 }
    - { at: 14s, operation: read, key: mango, coordinator: n3 }
faults:
  - { at: 8s, partition: { groups: [n3, [n1, n2, n4, n5]], for: 3s } }
