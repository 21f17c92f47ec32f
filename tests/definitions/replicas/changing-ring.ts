/** Generates scenarios whose ring changes, with and without time to recover, and whose keys are seldom rewritten. */

import type { Document } from '../../support/random-scenarios';
import type { Choices } from '../choices';

/** Milliseconds. It exceeds the time that any of these clusters has to stabilize. */
const ROUND = 40_000;
const PROTOCOLS = [
  {
    protocol: 'swim',
    probeInterval: '500ms',
    probeTimeout: '200ms',
    healInterval: '1s',
    pushPullInterval: '2s',
  },
  { protocol: 'heartbeat', period: '500ms', fail: '2s', remove: '5s', joinRetry: '1s' },
];

export function changingRing(random: Choices, replication = {}, more: Document = {}): Document {
  const count = random.between(4, 6);
  const running = Array.from({ length: count }, (_, i) => `n${i + 1}`);
  const spare = `n${count + 1}`;
  const keys = Array.from({ length: random.pick([2, 6, 24]) }, (_, i) => `k${i}`);
  const operations: Document[] = [];
  const faults: Document[] = [];
  const write = (at: number, key: string, isDelete: boolean) =>
    operations.push({
      at: `${at}ms`,
      key,
      ...(isDelete
        ? { operation: 'delete' }
        : { operation: 'put', value: `v${operations.length}` }),
    });
  const change = (): Document => {
    // The introducer stays, so that nodes can join.
    const node = random.pick(running.slice(1));
    const length = `${random.pick([50, 2000, ROUND / 2, ROUND + 5000])}ms`;
    const ending = random.maybe(85, { for: length });
    const others = running.filter((each) => each !== node);
    const fault = random.pick<Document>([
      { crash: node },
      { leave: node },
      { crash: { nodes: node, restartAfter: length, wipe: random.chance(50) } },
      { pause: { nodes: node, ...ending } },
      { partition: { groups: [[node], others], ...ending } },
      { link: { to: node, loss: '50%', ...ending } },
    ]);
    if (running.length > 2 && ('crash' in fault || 'leave' in fault))
      running.splice(running.indexOf(node), 1);
    return fault;
  };
  for (const key of keys) write(4000, key, false);
  const rounds = random.between(1, 3);
  const joinRound = random.between(0, rounds - 1);
  for (let i = 0; i < rounds; i++) {
    const at = 8000 + i * ROUND;
    for (const key of keys) if (random.chance(30)) write(at - 2000, key, random.chance(30));
    for (let left = random.pick([1, 1, 2, 3]); left > 0; left--)
      faults.push({ at: `${at + random.pick([0, 100, 3000])}ms`, ...change() });
    if (i === joinRound) faults.push({ at: `${at + random.pick([0, 8000])}ms`, start: spare });
    for (const key of keys) if (random.chance(15)) write(at + 6000, key, random.chance(30));
  }
  const n = random.pick([1, 2, 3, 3]);
  const duration = 8000 + rounds * ROUND + random.pick([-ROUND + 9000, 0, ROUND]);
  const loss = { probability: '20%', from: '7s', to: `${random.pick([12_000, duration / 2])}ms` };
  return {
    tick: '10ms',
    duration: `${duration}ms`,
    cluster: {
      nodes: count + 1,
      later: [spare],
      membership: random.pick(PROTOCOLS),
      ring: 'auto',
      replication: { n, r: 1, w: random.between(1, n), offerRetry: '500ms', ...replication },
      ...more,
    },
    network: { latency: '10ms', ...random.maybe(25, { loss }) },
    workload: { operations },
    faults,
  };
}
