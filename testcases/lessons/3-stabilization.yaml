# yaml-language-server: $schema=../../scenario.schema.json
# Each key has three replicas: the first three nodes clockwise from it. When a node is removed, the
# next one takes its place, and the others copy the key to it. This repair is called stabilization.
#
# 1. Press Play. mango is on n2, n3 and n1. n3 crashes at 8 s, which leaves two copies.
# 2. Nothing is copied while n3 is only suspected. Once it is removed, n4 is the third node after
#    mango, and gets a copy. lemon was never on n3, and stays put.
# 3. Go to 20 s and restart n3. It is a replica of mango again, and n4 drops its copy.
name: Stabilization
duration: 40s
cluster:
  nodes: 5
  membership: { fail: 3s, remove: 6s }
  ring: { policy: auto, hash: murmur3, tokens: 1 }
  replication: { n: 3, timeout: 2s, offerRetry: 1s }
network: { latency: 300ms }
workload:
  operations:
    - { at: 4s, operation: put, key: mango, value: orange }
    - { at: 4s, operation: put, key: lemon, value: yellow }
faults:
  - { at: 8s, crash: n3 }
