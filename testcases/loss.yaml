# yaml-language-server: $schema=../scenario.schema.json
# The network loses 10% of all messages. Gossip tolerates this rate, and clients retry.
name: one message in ten is lost
duration: 60s
cluster: { nodes: 10, replication: { n: 3, r: 2, w: 2 } }
network: { latency: { distribution: uniform, min: 1ms, max: 20ms }, loss: 10% }
workload:
  {
    clients: 20,
    thinkTime: 10ms,
    keys: { count: 50, distribution: zipf },
    mix: { read: 80%, update: 20% },
    retries: 5,
    to: 50s,
  }
expect:
  - viewsAgree
  - noFalseRemovals
  - acknowledgedWritesSurvive
