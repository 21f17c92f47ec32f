import { OneRingPerEpoch } from '../../../../src/analysis/checks/ring/one-ring-per-epoch';
import { INITIAL_RING } from '../../../../src/analysis/checks/ring/adopted-ring';
import { runAsWritten } from '../../../../src/api/simulation/create-simulation';
import { scenarioOf } from '../../../support/yaml-files';
import { feed } from '../../../support/feed-event';

describe('oneRingPerEpoch', () => {
  const ring = { ...INITIAL_RING, epoch: 2, coordinator: 1, boot: 1, moving: [4] };

  function verdictOf(second: object) {
    const check = new OneRingPerEpoch();
    for (const [i, data] of [ring, { ...ring, ...second }].entries())
      feed(check, { id: 10 + i, node: 1 + i, time: 7, data });
    return check.verdict();
  }

  test.each([{}, { epoch: 3, moving: [5] }])(
    'passes if the second ring differs by %j',
    (second) => {
      expect(verdictOf(second).verdict).toBe('pass');
    },
  );

  test.each([{ moving: [5] }, { taken: [2] }, { coordinator: 2 }])(
    'fails if the second ring differs by %j',
    (second) => {
      expect(verdictOf(second)).toMatchObject({
        verdict: 'fail',
        reason: 'n2 adopted a ring for epoch 2 at tick 7, but n1 had adopted a different one',
        evidence: [11, 10],
      });
    },
  );
});

describe('ringChangesFinish', () => {
  function verdictOf(fault: string, within = '3s'): string {
    const scenario = scenarioOf(`duration: 8s
cluster: { nodes: 6, later: [n6], replication: {}, ring: { policy: operator, pending: slot } }
faults: [${fault}, { at: 3s, removeOwner: { node: n5, by: n1 } }]
expect: [{ ringChangesFinish: { within: ${within} } }]
`);
    const { verdict, reason } = runAsWritten(scenario).expected[0]!.verdict;
    return `${verdict}: ${reason}`;
  }

  const drop = (link: string) => `{ at: 2s, link: { loss: 100%, ${link} } }`;
  const STALE_SPARE = `{ at: 1s, start: n6 }, ${drop('messages: [ringState], to: n6')}`;

  test.each([
    [
      drop('messages: [ringAccept]'),
      'n1 has neither started nor rejected the command to remove n5',
    ],
    [drop('messages: [ringStreamed]'), 'n5 has not finished leaving the ring'],
    [STALE_SPARE, 'the ring of epoch 3 has not reached n6'],
  ])('fails with the fault %s', (fault, reason) => {
    expect(verdictOf(fault)).toBe(`fail: ${reason}`);
    expect(verdictOf(fault, '6s')).toMatch(/^unknown: .*too early to decide/);
  });

  test('one rejection does not answer two commands', () => {
    const force = (at: string, node: string) =>
      `{ at: ${at}, forceRemove: { nodes: ${node}, by: n1 } }`;
    const faults = `{ at: 1s, leave: n4 }, ${force('1500ms', 'n4')}, ${force('1501ms', 'n2')}`;
    expect(verdictOf(`${faults}, { at: 2s, start: n4 }`)).toMatch(
      /^unknown: .* to remove n4 was lost/,
    );
  });

  test('the rejection of another command about the same node is no answer', () => {
    const forced = '{ at: 3500ms, forceRemove: { nodes: n5, by: n1 } }';
    expect(verdictOf(`${drop('messages: [ringAccept]')}, ${forced}`)).toBe(
      'fail: n1 has neither started nor rejected the command to remove n5',
    );
  });

  test.each([
    ['reaches no node', '{ at: 2s, crash: { nodes: n1, restartAfter: 1100ms } }'],
    ['is lost in a crash', '{ at: 3001ms, crash: { nodes: n1, restartAfter: 100ms } }'],
  ])('is undecided if a request %s, until it is repeated', (_, fault) => {
    expect(verdictOf(`{ at: 1s, removeOwner: n4 }, ${fault}`)).toBe(
      'unknown: no outcome to check: the request at 3 s to remove n5 was lost; repeat it in a later step',
    );
    expect(verdictOf(`${fault}, { at: 4s, removeOwner: n5 }`)).toMatch(/^pass: /);
  });

  test.each([
    ['the command is rejected', '{ at: 2s, removeOwner: n4 }, { at: 2500ms, removeOwner: n3 }'],
    ['only a dead node lacks the newest ring', `${STALE_SPARE}, { at: 4s, crash: n6 }`],
  ])('passes if %s', (_, fault) => {
    expect(verdictOf(fault)).toMatch(/^pass: /);
  });
});
