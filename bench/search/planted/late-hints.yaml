# The replicas purge keys for which n1 still has hints for n3. The clock of n1 does not jump, or it
# would discard those hints at once. The search must add the faults that get them through to a node
# with nothing but its purge mark to reject them.
name: late hints
duration: 8s
realistic: false
cluster:
  nodes: 4
  preset: production
  replication: { timeout: 300ms, offerRetry: 100ms, tombstoneGrace: 90s }
faults:
  - { at: 500ms, link: { to: [n3], messages: [replicaRequest, copy], cut: true, for: 2s } }
  - { at: 600ms, burst: { clients: [c1], keys: [a, b, c, d, e, f, g, h], operations: [put] } }
  - { at: 700ms, burst: { clients: [c1], keys: [a, b, c, d, e, f, g, h], operations: [delete] } }
  - { at: 1s, clock: { nodes: [n2, n3, n4], step: 10min } }
  - { at: 2500ms, clock: { nodes: [n2, n3, n4], step: -10min } }
workload: { clients: 1, from: 500ms, thinkTime: 1s, keys: 1 }
expect: [linearizable]
