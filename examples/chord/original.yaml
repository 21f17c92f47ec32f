# Chord's original rules. Set `check` to search for a violation of one invariant.
name: original chord
store: ./chord.ts
duration: 4s
cluster: { nodes: 6, parameters: { rules: original, check: required } }
network: { latency: { distribution: uniform, min: 1ms, max: 10ms } }
expect: [invariants]
