import { runScenario } from '../../../src/index';
import { explained, explanationOf, unwrap } from '../../support/explained-runs';
import { scenarioOf } from '../../support/yaml-files';

describe('a restart without a higher incarnation', () => {
  const falseRemoval = (incarnations: string, faults: string) =>
    explanationOf(
      `duration: 110s
cluster: { nodes: 4, membership: { protocol: heartbeat, incarnations: ${incarnations} } }
faults: [${faults}]
expect: [noFalseRemovals]`,
      'noFalseRemovals',
    );

  test('from a clock that was set back', () => {
    const text = falseRemoval(
      'clock',
      `{ at: 30s, crash: { nodes: n3, restartAfter: 1s } },
       { at: 40s, clock: { nodes: n3, step: -30s } },
       { at: 41s, crash: { nodes: n3, restartAfter: 8s } }`,
    );
    expect(text).toMatch(
      /n3 restarted at 49 s \(event \d+\) with incarnation 19000, below its earlier incarnation 31000, so its heartbeats looked older/,
    );
  });

  test('with the same incarnation', () => {
    const text = falseRemoval('forgotten', '{ at: 60s, crash: { nodes: n3, restartAfter: 1s } }');
    expect(text).toMatch(/n3 restarted at 61 s .* incarnation 0, the same as before/);
  });

  test('after a leave', () => {
    const text = falseRemoval('forgotten', '{ at: 20s, leave: n2 }, { at: 22s, start: n2 }');
    expect(text).toMatch(/had marked n2 \(incarnation 0\) as left at 20.001 s .* not readmitted/);
  });

  test('is not blamed once the heartbeat counter has caught up', () => {
    const text = falseRemoval(
      'forgotten',
      `{ at: 2s, crash: { nodes: n3, restartAfter: 1s } },
       { at: 50s, partition: { groups: [[n3], [n1, n2, n4]] } }`,
    );
    expect(text).toMatch(/removed n\d\. .* no new heartbeat/);
    expect(text).not.toContain('incarnation');
  });
});

test.each([
  ['is removed late', '40s'],
  ['is still in a view at the end', '33s'],
])('names the node that revived a dead member that %s', (_, duration) => {
  const text = explanationOf(
    `duration: ${duration}
cluster: { nodes: 4, later: [n4] }
faults: [{ at: 10s, crash: n3 }, { at: 13s, start: n4 }]
expect: [{ failedRemoved: { within: 22s } }]`,
    'failedRemoved',
  );
  expect(text).toMatch(
    /After n3 went down, n4 added n3 to its view .* That stale rumor came from n1, which still listed n3 as alive\./,
  );
});

/** Explains the removal of `member` by `node`, or else the last one, in a SWIM cluster. */
function removal(faults: string, node: string | undefined, member: string): string {
  const scenario = scenarioOf(
    `duration: 30s\ncluster: { nodes: 6, membership: swim }\nfaults: [${faults}]`,
  );
  const removals = runScenario(scenario).events.where({ kind: 'removed' });
  const { id } = [...removals].findLast(
    (event) => event.node === (node ?? event.node) && event.member === member,
  )!;
  return unwrap(explained(scenario, '1', id));
}

test('traces a removal through its relays to a fault that has since ended', () => {
  const text = removal('{ id: mute, at: 10s, link: { from: n6, cut: true, for: 7s } }', 'n5', 'n1');
  expect(text).toMatch(
    /Source of the rumor: n6 removed n1 at .* The rumor traveled from n6 to n5 through n2\./,
  );
  expect(text).toMatch(/In the probe that failed, .* from n6 .* \(link cut by step "mute"\)/);
  expect(text).not.toContain('stale');
});

test('a rumor about an earlier boot is called stale', () => {
  const text = removal('{ at: 10s, crash: n6 }, { when: removed, start: n6 }', undefined, 'n6');
  expect(text).toMatch(
    /The rumor was stale: it began at n\d and concerned incarnation 0, but n6 had announced incarnation 65536 at/,
  );
});
