# yaml-language-server: $schema=../../scenario.schema.json
# Each second, a node counts up its heartbeat and gossips the heartbeats that it knows. A node with
# no new heartbeat for 4 s is suspected, and after 10 s removed. Silence is the only evidence, so a
# live node that is cut off looks like a dead one.
#
# 1. Press Play. n3 is cut off at 8 s. It is alive, yet the others suspect it, and it suspects them.
#    Its heartbeats get through again at 15 s, and clear it.
# 2. n4 crashes at 20 s. Gossip spreads its last heartbeat for a moment longer. Then it is suspected
#    in the same way, stays silent, and is removed.
# 3. Go to 35 s, click n2 and pause it. It is removed, although it never crashed. Then resume it.
name: Gossip and failure detection
duration: 60s
cluster:
  nodes: 5
  membership: { fail: 4s, remove: 10s }
  ring: { policy: auto, hash: murmur3, tokens: 1 }
  replication: { timeout: 2s, offerRetry: 1s }
network: { latency: 300ms }
faults:
  - { at: 8s, partition: { groups: [n3, [n1, n2, n4, n5]], for: 7s } }
  - { at: 20s, crash: n4 }
