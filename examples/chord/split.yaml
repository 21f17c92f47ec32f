# Chord does not tolerate partitions: each side closes its own ring, and the two never merge.
name: chord split
store: ./chord.ts
seed: 1
duration: 13s
cluster: { nodes: 6 }
faults: [{ at: 3s, partition: { groups: [[n1, n4, n5], [n2, n3, n6]], for: 2s } }]
expectFailure: [invariants, eventually]
