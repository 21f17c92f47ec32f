# yaml-language-server: $schema=../scenario.schema.json
# Clients coordinate their own operations with a cached ring. When n5 joins and n2 leaves, replicas
# reject requests that use an outdated ring. The client then fetches the new ring and retries.
name: smart clients follow ring changes
duration: 60s
cluster:
  nodes: 5
  later: [n5]
  coordinator: client
  replication:
    { n: 3, r: 2, w: 2, quorum: strict, readRepair: blocking, antiEntropy: { every: 2s } }
  ring: { hash: murmur3 }
network: { latency: 1ms..5ms, loss: 1% }
workload:
  { clients: 3, ratePerClient: 20/s, keys: 50, mix: { read: 50%, put: 40%, delete: 10% }, to: 50s }
faults:
  - { at: 20s, start: n5 }
  - { at: 25s..30s, addOwner: n5 }
  - { at: 40s..42s, removeOwner: n2 }
expect:
  - acknowledgedWritesSurvive
  - quorumsMeet
  - readsAreMonotone
  - replicasAgree
