# yaml-language-server: $schema=../../scenario.schema.json
# A node that was removed from the cluster restarts with its incarnation number reset to 0. The
# other nodes have already marked that incarnation as removed, so they ignore the node's heartbeats
# indefinitely.
name: a restarted node cannot rejoin
duration: 3min
cluster: { nodes: 5, membership: { protocol: heartbeat, incarnations: forgotten } }
network: { latency: 1ms..20ms }
faults:
  - { at: 20s..30s, crash: { nodes: n3, restartAfter: 40s } }
expect:
  - viewsAgree
