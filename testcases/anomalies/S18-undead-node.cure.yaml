# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S18-undead-node.fault.yaml.
# A persistent boot count gives each restart a higher incarnation.
name: a restarted node rejoins with a higher incarnation
duration: 3min
cluster: { nodes: 5, membership: { protocol: heartbeat, incarnations: kept } }
network: { latency: 1ms..20ms }
faults:
  - { at: 20s..30s, crash: { nodes: n3, restartAfter: 40s } }
expect:
  - viewsAgree
