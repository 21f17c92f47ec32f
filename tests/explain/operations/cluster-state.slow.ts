/** Explanations of operations that failed because of the state of a replica or of the ring. */

import { explanationOf } from '../../support/explained-runs';

/** Explains a read at 7 s that needs n2, because n1 is down. */
function readNeedingN2(faults: string): string {
  return explanationOf(
    `duration: 9s
cluster: { nodes: 3, replication: {}, storage: { kind: log } }
workload:
  operations:
    - { at: 3s, operation: put, key: a, value: v, coordinator: n1 }
    - { id: r, at: 7s, operation: read, key: a, coordinator: n3 }
faults: [{ at: 4s, crash: n1 }, ${faults}]
expect: [{ outcome: { operation: r, is: ok } }]`,
    'outcome',
  );
}

const headline = (text: string) => /^At .*/m.exec(text)?.[0];

describe('a replica that ignored a request', () => {
  test('was wiped and is rebuilding, even after another restart', () => {
    const text = readNeedingN2(`
      { at: 5s, crash: { nodes: n2, wipe: true, restartAfter: 100ms } },
      { at: 6s, crash: { nodes: n2, restartAfter: 100ms } }`);
    const state = /n2 was wiped and restarted at 5.1 s \(event \d+\), and was still rebuilding/;
    expect(headline(text)).toMatch(state);
    expect(text).toContain('n2: received the request at 7.001 s but did not process it.');
    expect(text.match(/was still rebuilding/g)).toHaveLength(1);
    expect(text).not.toContain('up continuously');
  });

  test('is described once, although it ignored every attempt of a write', () => {
    const text = explanationOf(
      `duration: 9s
cluster: { nodes: 3, replication: { timeout: 100ms }, storage: { kind: log } }
workload: { clients: 1, thinkTime: 100ms, keys: 1, mix: { put: 100% }, from: 7s, to: 8s, retries: 5 }
faults:
  - { at: 4s, crash: n1 }
  - { at: 5s, crash: { nodes: n2, wipe: true, restartAfter: 100ms } }
expect: [replicasAgree]`,
      'replicasAgree',
    );
    expect(text.match(/did not process it/g)!.length).toBeGreaterThan(1);
    expect(text.match(/was still rebuilding/g)).toHaveLength(1);
  });

  test('found its data corrupt', () => {
    const text = readNeedingN2(`
      { at: 5s, disk: { nodes: n2, rot: log, bytes: [30, 40] } },
      { at: 6s, crash: { nodes: n2, restartAfter: 100ms } }`);
    expect(headline(text)).toMatch(/n2 found its data corrupt at .* still rebuilding/);
  });

  test('was replaying its WAL', () => {
    const text = readNeedingN2(`
      { at: 5s, disk: { nodes: n2, slow: 2s } },
      { at: 6s, crash: { nodes: n2, restartAfter: 100ms } }`);
    expect(headline(text)).toMatch(/n2 began replaying its WAL at 6.1 s .* had not finished/);
  });

  test('is not said to be rebuilding after its rebuild has finished', () => {
    const text = readNeedingN2(`
      { at: 1s, crash: { nodes: n2, wipe: true, restartAfter: 100ms } },
      { at: 6s, link: { from: n2, to: n3, cut: true } }`);
    expect(text).toContain('link cut');
    expect(text).not.toContain('rebuilding');
  });
});

function availability(cluster: string, faults: string, from: string): string {
  return explanationOf(
    `duration: 14s
cluster: ${cluster}
workload: { clients: 1, ratePerClient: 3/s, keys: 10 }
faults: [${faults}]
expect: [{ availability: { atLeast: 100%, from: ${from} } }]`,
    'availability',
  );
}

test('the missing quorum is blamed, not the last retry', () => {
  const text = availability(
    '{ nodes: 5, replication: {}, ring: { hash: murmur3, tokens: 16, pending: slot } }',
    `{ at: 4s, crash: [n4, n5] }, { at: 5s, removeOwner: n4 }, { at: 6s, removeOwner: n5 },
     { at: 10s, link: { from: c1, cut: true } }`,
    '7s',
  );
  expect(headline(text)).toMatch(
    /unknown\. Attempt \d needed 2 .* was dropped at .* because n[45] crashed at 4 s/,
  );
  expect(headline(text)).not.toContain('link cut');
  expect(text).toContain('Blocked: n4 and n5 are down');
  expect(text).toContain('Also waiting to join or leave: n5.');
});

test('attempts whose request never arrived count in the number of an attempt', () => {
  const text = availability('{ nodes: 3, replication: {} }', '{ at: 6s, crash: [n1, n2] }', '6s');
  const coordinated = [...text.matchAll(/Attempt (\d): n\d began coordinating/g)];
  const last = Number(coordinated.at(-1)![1]);
  expect(last).toBeGreaterThan(coordinated.length);
  expect(text).toContain(`Replica responses in attempt ${last} of 4:`);
});

test('with atomic operations, a timeout is traced to a lost request or a missing quorum', () => {
  const withFault = (fault: string) =>
    explanationOf(
      `duration: 6s
cluster: { nodes: 3, preset: production }
workload: { clients: 1, from: 3s, ratePerClient: 3/s, keys: 1 }
faults: [{ at: 2s, ${fault} }]
expect: [{ availability: { atLeast: 99% } }]`,
      'availability',
    );
  expect(withFault('crash: [n1, n2, n3]')).toMatch(/No node had started.* n1 crashed at 2 s/s);
  expect(withFault('link: { loss: 100%, messages: [keyPromise] }')).toMatch(
    /had not finished it\. .* keyPromise to n\d was lost/s,
  );
});

test('with the production preset, a forwarded request is followed to its coordinator', () => {
  const text = explanationOf(
    `duration: 14s
cluster: { nodes: 4, preset: production, replication: { atomic: false } }
workload: { clients: 1, ratePerClient: 3/s, keys: 5 }
faults:
  - { at: 8s, crash: n1 }
  - { at: 9s, crash: { nodes: n2, wipe: true, restartAfter: 1s } }
expect: [{ availability: { atLeast: 99% } }]`,
    'availability',
  );
  expect(headline(text)).toMatch(/needed 2 .* n2 was wiped/);
  expect(text).toMatch(/and forwarded it\. n\d began coordinating/);
  expect(text).not.toMatch(/duplicate|held a hint/);
});
