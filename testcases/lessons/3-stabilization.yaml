# yaml-language-server: $schema=../../scenario.schema.json
# Each key is stored on three nodes, its replicas: the first three clockwise from it. When one of
# them is removed, the next node takes its place, and gets a copy from the others. This repair is
# called stabilization.
#
# 1. The key mango is on n2, n3 and n1, which the ring marks 1, 2 and 3. Press Play. n3 crashes at
#    8 s, which leaves two live copies.
# 2. At 13 s, n3 is only suspected, so nothing is copied. It is removed at 15 s, which makes n4 the
#    third node after mango. By 16 s, n4 has a copy. Click lemon: it was never on n3, and stays
#    where it is.
# 3. Click mango. Go to 20 s, click n3, and click Restart. By 22 s, n3 is a replica of mango again,
#    and n4 has dropped its copy.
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
