# Hints for n3 get through only after their keys have been purged. The search must add the restart
# that leaves n3 with nothing but its purge mark to reject them.
name: late hints
duration: 8s
cluster:
  nodes: 3
  preset: production
  replication: { timeout: 300ms, offerRetry: 100ms, tombstoneGrace: 90s }
faults:
  - { at: 500ms, link: { to: [n3], messages: [replicaRequest, copy], cut: true, for: 2s } }
  - { at: 600ms, burst: { clients: [c1], keys: [a, b, c, d, e, f], operations: [put] } }
  - { at: 700ms, burst: { clients: [c1], keys: [a, b, c, d, e, f], operations: [delete] } }
  - { at: 1s, clock: { nodes: [n1, n2, n3], step: 10min } }
  - { at: 2500ms, clock: { nodes: [n1, n2, n3], step: -10min } }
workload: { clients: 1, from: 500ms, thinkTime: 1s, keys: 1 }
expect: [linearizable]
