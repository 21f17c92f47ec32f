# yaml-language-server: $schema=../scenario.schema.json
# All clients use one proxy (c0), which coordinates requests and stores no data. The proxy does not
# take part in membership: it sends each request to all three replicas and waits for two. It assigns
# every timestamp, so clock skew between nodes is harmless; with `coordinator: node`, this scenario
# loses acknowledged writes. After a ring change, replicas reject its outdated requests, it fetches
# the new ring, and the clients' retries succeed.
name: one server coordinates for all clients
duration: 60s
cluster:
  nodes: 5
  later: [n5]
  coordinator: server
  replication:
    { n: 3, r: 2, w: 2, quorum: strict, readRepair: blocking, antiEntropy: { every: 2s } }
  ring: { hash: murmur3 }
network: { latency: 1ms..5ms, loss: 1% }
workload:
  { clients: 5, ratePerClient: 10/s, keys: 50, mix: { read: 50%, put: 40%, delete: 10% }, to: 50s }
faults:
  - { at: 8s, clock: { nodes: n1, step: 3s } }
  - { at: 8s, clock: { nodes: n3, step: -2s } }
  - { at: 12s..14s, crash: { random: 1, restartAfter: 4s } }
  - { at: 22s, start: n5 }
  - { at: 26s..28s, addOwner: n5 }
  - { at: 36s..38s, removeOwner: n2 }
expect:
  - acknowledgedWritesSurvive
  - quorumsMeet
  - readsAreMonotone
  - replicasAgree
