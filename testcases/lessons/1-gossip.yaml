# yaml-language-server: $schema=../../scenario.schema.json
# Once a second, each node raises its heartbeat, a counter, and gossips the heartbeats that it
# knows. It suspects a peer after 4 s without a new heartbeat, and removes it after 10 s. It checks
# only once a second, so each can happen up to a second late. Silence is the only evidence, so a
# node that is cut off looks dead.
#
# 1. Click n1. Its table shows how soon it will suspect and remove each peer, unless a new heartbeat
#    arrives. The wedge around a peer counts down too: amber to suspicion, and then red to removal.
#    Click a gray dot, a gossip message, to see what it carries.
# 2. Press Play. n3 is cut off at 8 s. It is alive, yet by 14 s the others suspect it. Click n3: it
#    suspects them too. The network heals at 15 s, and by 18 s new heartbeats have ended every
#    suspicion.
# 3. n4 crashes at 20 s. By 27 s, the others suspect it. It stays silent, so by 33 s they have
#    removed it.
# 4. Go to 35 s, click n2, and click Pause to freeze that node. Go to 47 s: the others have removed
#    n2, although it never crashed. Click Resume, and by 50 s it has rejoined.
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
