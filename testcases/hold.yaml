# yaml-language-server: $schema=../scenario.schema.json
# Messages from n2 to n4 are held for 10 s and then delivered in order, so n4 receives stale state.
name: messages are held, then released
duration: 60s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2 } }
workload: { clients: 3, ratePerClient: 20/s, keys: 20, mix: { read: 60%, update: 40% }, to: 50s }
faults:
  - { id: held, at: 15s, link: { from: n2, to: n4, hold: true } }
  - { at: 25s, heal: held }
expect:
  - viewsAgree
  - noFalseRemovals
  - acknowledgedWritesSurvive
