# yaml-language-server: $schema=../../scenario.schema.json
# A removed node restarts with incarnation 0. Its peers have marked that incarnation as removed, so
# they ignore its heartbeats.
name: a restarted node cannot rejoin
duration: 3min
cluster: { nodes: 5, membership: { protocol: heartbeat, incarnations: forgotten } }
network: { latency: 1ms..20ms }
faults:
  - { at: 20s..30s, crash: { nodes: n3, restartAfter: 40s } }
expect:
  - viewsAgree
