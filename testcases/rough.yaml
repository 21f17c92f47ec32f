# yaml-language-server: $schema=../scenario.schema.json
# For 30 s, the network loses, duplicates and reorders messages, each with a probability of 30%.
# Clients retry, no acknowledged write is lost, and the views converge afterward.
name: an unreliable network
duration: 90s
cluster: { nodes: 6, replication: { n: 3, r: 2, w: 2 } }
network: { latency: { distribution: exponential, floor: 1ms, mean: 5ms } }
workload:
  {
    clients: 3,
    ratePerClient: 20/s,
    keys: 20,
    mix: { read: 50%, update: 40%, delete: 10% },
    retries: 6,
    to: 80s,
  }
faults:
  - { at: 15s, link: { loss: 30%, duplicate: 30%, reorder: 30%, for: 30s } }
expect:
  - viewsAgree
  - noFalseRemovals
  - acknowledgedWritesSurvive
  - deletesStayDeleted
  - availability: { atLeast: 80% }
