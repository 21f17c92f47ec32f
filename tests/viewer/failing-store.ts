import { readFileSync } from 'node:fs';
import type { TempDirectory } from '../support/cli-program';

/** Writes `x.yaml`, in which a user's store reads an old value of `cart`, amid writes of other keys. */
export function writeFailingStore(here: TempDirectory): void {
  here.write('mine.ts', readFileSync('examples/quorum-store.ts', 'utf8'));
  here.write(
    'x.yaml',
    `store: ./mine.ts
duration: 12s
cluster: { nodes: 3, replication: { n: 3, r: 1, w: 1 } }
network: { latency: 10ms }
faults: [{ at: 7s, partition: { groups: [[n1], [n2, n3]], for: 2s } }]
workload:
  operations:
    - { at: 5s, coordinator: n2, operation: put, key: apple, value: red }
    - { at: 6s, coordinator: n1, operation: put, key: cart, value: v0 }
    - { at: 7500ms, coordinator: n1, operation: put, key: cart, value: v1 }
    - { at: 8s, coordinator: n3, operation: read, key: cart }
    - { at: 8s, coordinator: n3, operation: put, key: plum, value: blue }
expect: [acknowledgedWritesSurvive]`,
  );
}
