# yaml-language-server: $schema=../../scenario.schema.json
# A hash gives each node and each key a fixed token, its place on the ring. A key, drawn as a
# diamond, belongs to the first node clockwise from it. A new node takes over only the arc that ends
# at its token, so most keys stay where they are.
#
# 1. Press Play. n5 starts at 8 s, and joins between the key plum and its owner, n2. n5 is now the
#    first node after plum, so by 11 s plum has moved from n2 to n5. No other key moves.
# 2. Go to 15 s, and click Add a node. n6 lands between plum and n5, so by 18 s plum has moved to
#    n6.
# 3. Go to 20 s, click n1, and click Crash. Go to 30 s, click pear, and click Read. Any node can take
#    a request: n2 does, and asks pear's new owner, n4. The read finds no value, because n1 had the
#    only copy.
# 4. Click n1, and click Restart. The crash has not erased its data. Go to 38 s, and click Read:
#    pear is back.
name: Consistent hashing
duration: 40s
cluster:
  nodes: 5
  later: [n5]
  membership: { fail: 3s, remove: 6s }
  ring: { policy: auto, hash: murmur3, tokens: 1 }
  replication: { n: 1, r: 1, w: 1, timeout: 2s, offerRetry: 1s }
network: { latency: 300ms }
workload:
  operations:
    - { at: 4s, operation: put, key: plum, value: purple }
    - { at: 4s, operation: put, key: lime, value: green }
    - { at: 4s, operation: put, key: mango, value: orange }
    - { at: 4s, operation: put, key: pear, value: brown }
    - { at: 4s, operation: put, key: lemon, value: yellow }
faults:
  - { at: 8s, start: n5 }
