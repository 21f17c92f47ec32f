/** Explanations of suspicions and removals under SWIM, Lifeguard and phi accrual. */

import { runScenario, type Scenario } from '../../../src/index';
import { formatTime } from '../../../src/common/time-format';
import { explained, explainedCheck } from '../../support/explained-runs';
import type { ClusterOptions } from '../../../src/scenario/builder/cluster';
import { clusterInTicks } from '../../support/cluster-in-ticks';

type Protocol = 'swim' | 'lifeguard' | 'phi';

function scenarioOf(protocol: Protocol, options: Partial<ClusterOptions> = {}): Scenario {
  return clusterInTicks({
    nodes: 4,
    durationTicks: 60_000,
    tickMicros: 1000,
    membership: { protocol },
    ...options,
  });
}

const lossy = (protocol: Protocol) =>
  scenarioOf(protocol, {
    network: { loss: { probability: 0.4, firstTick: 5000, lastTick: 60_000 } },
    expect: [{ check: 'noFalseRemovals' }],
    nodes: 6,
    durationTicks: 120_000,
  });

/** Joins wrapped lines, but keeps the lines of a section apart. */
function prose(lines: readonly string[]): string {
  const [headline, ...sections] = lines
    .join('\n')
    .split('\n\n')
    .filter((part) => !part.startsWith('Cause'));
  return [headline!.replace(/\n +/g, ' '), ...sections].join('\n\n').replace(/\n {4,}(?=\S)/g, ' ');
}

const timeOf = (tick: number) => formatTime(tick, 1000);

function explainedFirst(scenario: Scenario, kind: 'suspected' | 'removed', node?: string): string {
  const { events } = runScenario(scenario);
  const found = [...events.where({ kind })].find(
    (event) => node === undefined || event.node === node,
  );
  return prose(explained(scenario, '1', found!.id));
}

/** From 10 s on, only n3 can reach n4, and n3 cannot reach n1. */
const noWay = (protocol: Protocol) =>
  scenarioOf(protocol, {
    faults: [
      { id: 'deaf', at: 10_000, link: { loss: 1 }, from: { nodes: [1, 2] }, to: { nodes: [4] } },
      { id: 'mute', at: 10_000, link: { loss: 1 }, from: { nodes: [3] }, to: { nodes: [1] } },
    ],
  });

test.each(['swim', 'lifeguard'] as const)(
  '%s: traces the direct and indirect paths of a failed probe',
  (name) => {
    const text = explainedFirst(noWay(name), 'suspected', 'n1');
    const [, seconds] = /n1 pinged n4 at ([\d.]+) s/.exec(text) ?? [];
    const after = (ticks: number) => timeOf(Math.round(1000 * Number(seconds)) + ticks);
    expect(text).toMatch(
      /^At [\d.]+ s \(event \d+\), n1 suspected n4\. n4 did not answer its probe in time\./,
    );
    expect(text).toContain(`the ping was lost at ${after(0)} (100% loss set by step "deaf").`);
    expect(text).toMatch(
      RegExp(`At ${after(500)}, n1 asked (n2 and n3|n3 and n2) to ping n4 on its behalf:`),
    );
    const request = `the request arrived at ${after(501)}`;
    expect(text).toContain(
      `n2: ${request}; its ping was lost at ${after(501)} (100% loss set by step "deaf").`,
    );
    expect(text).toContain(
      `n3: ${request}; its ping arrived at ${after(502)}; ` +
        `n4's ack arrived at ${after(503)}; ` +
        `the forwarded ack was lost at ${after(503)} (100% loss set by step "mute").`,
    );
  },
);

test.each(['swim', 'lifeguard'] as const)(
  '%s: traces a gossiped suspicion back to the failed probe',
  (name) => {
    const scenario = lossy(name);
    const { events } = runScenario(scenario);
    const texts = events
      .where({ kind: 'suspected' })
      .slice(20, 40)
      .map(({ id }) => {
        return prose(explained(scenario, '1', id));
      });
    const gossiped = texts.filter((text) => /It learned of the suspicion from n\d\./.test(text));
    const found = gossiped.filter((text) => text.includes('Origin of the suspicion:\n'));
    expect(gossiped.length).toBeGreaterThan(5);
    expect(found.length).toBeGreaterThan(0.8 * gossiped.length);
    for (const text of found) {
      expect(text).toMatch(
        /\n {2}n\d suspected n\d at [\d.]+ s .*, after its own probe failed\. This is the oldest unrefuted suspicion\./,
      );
      expect(text).toMatch(/\n {2}n\d pinged n\d at [\d.]+ s \(event \d+\): /);
    }
  },
);

/** Returns the expected line about the first node that cleared its suspicion before the removal. */
function refutationOf(protocol: Protocol, member: string, observer: string): string {
  const { events } = runScenario(lossy(protocol));
  const about = events
    .where({ kind: ['suspected', 'aliveAgain', 'removed'] })
    .filter((event) => event.member === member);
  const end = about.findIndex(({ kind, node }) => kind === 'removed' && node === observer);
  const before = about.slice(0, end);
  const begin = before.findLastIndex(({ kind, node }) => kind === 'suspected' && node === observer);
  const heard = before.slice(begin).find(({ kind }) => kind === 'aliveAgain');
  if (heard === undefined) return `No node cleared its suspicion of ${member} after that.`;
  const { node, time, id } = heard;
  return `${node} cleared its suspicion of ${member} at ${timeOf(time)} (event ${id}).`;
}

test.each(['swim', 'lifeguard'] as const)(
  '%s: a false removal reports which nodes saw a refutation',
  (name) => {
    const [first] = explainedCheck(lossy(name), '1', 'noFalseRemovals');
    const text = prose(first!.lines);
    const [, observer, member, seconds] =
      /^At .*, (n\d) removed (n\d)\. No refutation reached \1 during the ([\d.]+) s that it suspected \2\./.exec(
        text,
      ) ?? [];
    expect(Number(seconds)).toBeGreaterThanOrEqual(4);
    expect(text).toMatch(
      RegExp(
        `\\n  ${observer} suspected ${member} at [\\d.]+ s .*(based on gossip from n\\d|after its own probe failed)\\.`,
      ),
    );
    expect(text).toContain(refutationOf(name, member!, observer!));
    expect(text).toMatch(RegExp(`\\d+ messages were sent to ${observer} since .* arrived`));
  },
);

test('phi: a removal accounts for every heartbeat since the last one that arrived', () => {
  const cut = { from: { nodes: [4] }, to: { nodes: [1] }, link: { loss: 1 } };
  const scenario = scenarioOf('phi', { faults: [{ id: 'mute', at: 10_500, ...cut }] });
  const { events } = runScenario(scenario, { events: 'messages' });
  const { id, time } = events.where({ kind: 'removed', node: 'n1' })[0]!;
  const beats = events.where({ kind: 'delivered', node: 'n1' });
  const last = beats.findLast((beat) => beat.from === 'n4' && beat.time < time)!.time;
  const lost = events
    .where({ kind: 'lost', node: 'n4' })
    .filter((one) => one.to === 'n1' && one.type === 'beat');
  const text = prose(explained(scenario, '1', id));
  expect(text).toContain(`n1 had seen no new heartbeat from n4 since ${timeOf(last)}.`);
  const count = lost.filter((beat) => beat.time < time).length;
  expect(count).toBeGreaterThan(10);
  expect(text).toContain(
    `${count} messages were sent directly from n4 to n1 since ${timeOf(last)}: all lost (100% loss set by step "mute").`,
  );
  expect(text).toMatch(/n1 suspected n4 at [\d.]+ s/);
});

test.each(['swim', 'lifeguard', 'phi'] as const)(
  '%s: explains why a crashed node is still in a view at the end',
  (protocol) => {
    const faults = [{ id: 'crash', at: 55_500, crash: { nodes: [2] } }];
    const [found] = explainedCheck(scenarioOf(protocol, { faults }), '1', 'failedRemoved');
    const text = prose(found!.lines);
    expect(text).toContain("When the run ended at 60 s, n2 was still in n1's view.");
    expect(text).toContain('n2 crashed at 55.5 s');
    if (protocol === 'phi') {
      expect(text).toContain('n1 had not suspected n2 since the failure.');
      expect(text).toContain('No messages were sent directly from n2 to n1');
    } else {
      expect(text).toContain(' s. n1 suspected n2 at ');
      expect(text).toMatch(
        /n\d pinged n2 at [\d.]+ s .*: the ping was dropped at [\d.]+ s because n2 crashed/,
      );
    }
  },
);
