# yaml-language-server: $schema=../scenario.schema.json
# A cluster grows from one node to five during writes, crashes and message loss. With two owners,
# both must respond. With three or more, one can be down.
name: a cluster grows from one node
duration: 90s
cluster:
  nodes: 5
  later: [n2, n3, n4, n5]
  storage: { kind: log, fsync: always }
  replication:
    {
      n: 3,
      r: 2,
      w: 2,
      quorum: strict,
      readRepair: blocking,
      antiEntropy: { every: 2s },
      startsSmall: true,
    }
  ring: { hash: murmur3 }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms }, loss: 1% }
workload:
  { clients: 3, ratePerClient: 10/s, keys: 40, mix: { read: 50%, put: 50% }, from: 3s, to: 80s }
faults:
  - { at: 5s, start: n2 }
  - { at: 8s, addOwner: { node: n2, by: n1 } }
  - { at: 8s..20s, crash: { nodes: n1, restartAfter: 2s } }
  - { at: 20s, start: n3 }
  - { at: 23s, addOwner: { node: n3, by: n2 } }
  - { at: 23s..30s, crash: { nodes: n2, restartAfter: 2s } }
  - { at: 35s, start: [n4, n5] }
  - { at: 38s, addOwner: { node: n4, by: n1 } }
  - { at: 38s, addOwner: { node: n5, by: n1 } }
  - { at: 38s..50s, crash: { random: 1, restartAfter: 5s } }
expect: [acknowledgedWritesSurvive, quorumsMeet, readsAreMonotone, replicasAgree, replicated]
