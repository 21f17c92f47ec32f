import { type EventKind, runScenario, type Scenario } from '../../src/index';
import { EVERY_ACTION } from '../support/every-action';
import { explained } from '../support/explained-runs';
import { expectEveryKindToFit } from './screen-fit';
import { clusterInTicks } from '../support/cluster-in-ticks';

/** Returns the ID of the first event with this kind and these fields. */
function idOf(scenario: Scenario, seed: string, kind: EventKind, fields: object): number {
  const { events } = runScenario(scenario, { seed });
  const found = [...events].find((event) => {
    const known = event as unknown as Readonly<Record<string, unknown>>;
    return event.kind === kind && Object.entries(fields).every(([k, v]) => known[k] === v);
  });
  return found!.id;
}

function textOf(scenario: Scenario, seed: string, id: number): string {
  return textIn(explained(scenario, seed, id));
}

/** Joins wrapped and indented lines. */
function textIn(lines: readonly string[]): string {
  return lines.join('\n').replace(/\n +/g, ' ');
}

/** With this seed, `lossy` has a false removal. */
const SEED = '1';
const lossy = clusterInTicks({
  name: 'most messages are lost',
  nodes: 10,
  durationTicks: 200,
  network: { loss: { probability: 0.8, firstTick: 50, lastTick: 199 } },
});

test('a false removal accounts for the messages sent to the observer', () => {
  const { events } = runScenario(lossy, { seed: SEED, events: 'messages' });
  const [removed] = events.where({ kind: 'removed' });
  const { id, node, member, time } = removed!;
  const text = textOf(lossy, SEED, id);
  const since = time - 20;
  expect(text).toContain(
    `At tick ${time} (event ${id}), ${node} removed ${member}. ${node} had seen no new heartbeat from ${member} since tick ${since}.`,
  );
  // Recompute the counts independently from the events.
  const before = [...events].filter((event) => event.id < id && event.time >= since);
  const sent = before.flatMap((event) => {
    return event.kind === 'sent' && event.to === node ? event.id : [];
  });
  const count = (kind: EventKind) =>
    before.filter((event) => event.kind === kind && sent.includes(event.cause)).length;
  const lost = `${sent.length} messages were sent to ${node} since tick ${since}: ${count('lost')} lost (80% network loss)`;
  expect(text).toContain(lost);
  expect(text).toContain(`${count('delivered')} arrived`);
  expect(text).toContain(`${member} had been up continuously since tick ${since}.`);
});

test('a removal after a crash names the step that crashed the member', () => {
  const faults = [
    { id: 'another', at: 40, crash: { nodes: [2] }, restartAfter: 3 },
    { id: 'the crash', at: 60, crash: { nodes: [2] } },
  ];
  const scenario = clusterInTicks({ nodes: 5, durationTicks: 120, faults });
  const id = idOf(scenario, '1', 'removed', { member: 'n2' });
  const text = textOf(scenario, '1', id);
  expect(text).toMatch(/n2 crashed at tick 60 \(event \d+, step "the crash"\)\./);
  expect(text).not.toContain('"another"');
  // The diagram shows the crash even if it precedes the timeout window.
  const removed = runScenario(scenario, { seed: '1' }).events.where({ kind: 'removed' });
  const late = removed.findLast(({ member }) => member === 'n2')!;
  expect(late.time - 20).toBeGreaterThan(60);
  expect(explained(scenario, '1', late.id).join('\n')).toMatch(/^60 .* CRASH/m);
});

test('a removal across a partition names the partition and counts the blocked messages', () => {
  const groups = [{ nodes: [1, 2] }, { nodes: [3, 4, 5] }];
  const faults = [{ id: 'split', at: 60, partition: groups }];
  const scenario = clusterInTicks({ nodes: 5, durationTicks: 120, faults });
  const id = idOf(scenario, '1', 'removed', { node: 'n1', member: 'n4' });
  const text = textOf(scenario, '1', id);
  expect(text).toMatch(
    /network partition n1 n2 \| n3 n4 n5, since tick 60 \(event \d+, step "split"\)/,
  );
  expect(text).toMatch(
    /\d+ messages from n3, n4 and n5 to n1 and n2 were blocked \(link cut by step "split"\)/,
  );
  expect(explained(scenario, '1', id).join('\n')).toMatch(/^60 +CUT .*CUT/m);
});

describe('an operation', () => {
  const store = (faults: Scenario['faults'], lost = false): Scenario =>
    clusterInTicks({
      nodes: 5,
      durationTicks: 120,
      store: true,
      faults,
      network: lost ? { loss: { probability: 1, firstTick: 81, lastTick: 119 } } : {},
      workload: {
        announcements: [],
        operations: [
          { id: 'op', at: 80, operation: 'create', key: 'k', value: 'v', coordinator: 1 },
        ],
      },
    });

  test('whose requests are blocked by a partition', () => {
    const groups = [{ nodes: [1] }, { nodes: [2, 3, 4, 5] }];
    const scenario = store([{ id: 'alone', at: 79, partition: groups }]);
    const text = textOf(scenario, '1', idOf(scenario, '1', 'completed', {}));
    expect(text).toContain('It needed 2 acknowledgments but received 0.');
    expect(
      text.match(/the request was blocked at tick 80 \(link cut by step "alone"\)/g),
    ).toHaveLength(3);
  });

  test('whose replies are lost', () => {
    const scenario = store([], true);
    const text = textOf(scenario, '1', idOf(scenario, '1', 'completed', {}));
    expect(text).toMatch(
      /at tick 81 and applied it; its reply was lost at tick 81 \(100% network loss\)/,
    );
  });

  test('whose replicas are paused', () => {
    const scenario = store([{ id: 'still', at: 79, pause: { nodes: [2, 3, 4, 5] } }]);
    const text = textOf(scenario, '1', idOf(scenario, '1', 'completed', {}));
    expect(text).toMatch(/n\d: the request was still in flight \(n\d was paused by step /);
  });

  test('that succeeds', () => {
    const scenario = store([]);
    const text = textOf(scenario, '1', idOf(scenario, '1', 'completed', {}));
    expect(text).toContain('at tick 81 and applied it; its reply arrived at tick 82.');
  });
});

test('a client operation with an unknown outcome lists every attempt', () => {
  const clients = {
    count: 1,
    loop: 'closed',
    intervalTicks: 5,
    timeoutTicks: 20,
    retries: 1,
    keys: { count: 1, distribution: 'uniform' } as const,
    backoffTicks: 1,
    mix: { read: 1, update: 0, delete: 0 },
    firstTick: 60,
    lastTick: 60,
  } as const;
  const groups = [{ nodes: [1] }, { nodes: [2] }, { nodes: [3] }];
  const scenario = clusterInTicks({
    nodes: 3,
    durationTicks: 150,
    store: true,
    workload: { announcements: [], operations: [], clients },
    faults: [{ id: 'alone', at: 59, partition: groups }],
  });
  const text = textOf(scenario, '1', idOf(scenario, '1', 'answered', { outcome: 'unknown' }));
  expect(text).toMatch(
    /client 1's create of "k1" .* ended with outcome unknown\. Attempt 2 needed 2 acknowledgments but received 1\. The coordinator contacted n1, n2 and n3 at tick 74\. n2's replicaRequest to n1 was blocked .*; likewise for n3\./,
  );
  expect(text).toMatch(
    /Attempt 1: n1 began coordinating at tick 61 \(event \d+\) and finished with outcome unknown at tick 71 \(event \d+\)/,
  );
  expect(text).toMatch(
    /replica requests: 2 blocked \(link cut by step "alone"\) and 1 arrived; replies: 1 arrived/,
  );
  expect(text).toMatch(/Attempt 2: n2 began coordinating at tick 74/);
  expect(text).toMatch(/Use --event \d+ for the coordinator's side/);
});

test('every event kind in a run with every fault action has an explanation that fits the screen', () => {
  expectEveryKindToFit(EVERY_ACTION, 20);
});

test('a lifecycle event names the step that caused it', () => {
  const { events } = runScenario(EVERY_ACTION, { seed: '3' });
  const kinds = ['crashed', 'stopped', 'paused', 'resumed', 'started'] as const;
  const lines = kinds.map((kind) => {
    const event = [...events].findLast((one) => one.kind === kind)!;
    return explained(EVERY_ACTION, '3', event.id)[0]!;
  });
  expect(lines.map((line) => /^At [^(]+\(event \d+, step "([^"]+)"\), /.exec(line)?.[1])).toEqual([
    'crash',
    'leave',
    'pause #3',
    'pause #3 resume',
    'crash restart',
  ]);
});

describe('an undelivered message', () => {
  const faults: Scenario['faults'] = [
    {
      id: 'rule',
      at: 60,
      link: { loss: 1 },
      from: { nodes: [2] },
      to: { nodes: [1] },
      messages: ['gossip', 'joinReply'],
    },
    { id: 'rule of others', at: 60, link: { loss: 0.5 }, messages: ['leaving'] },
    { id: 'split', at: 70, partition: [{ nodes: [1] }, { nodes: [2] }] },
    { id: 'lose', at: 80, lose: { from: 1, to: 3, order: 0 } },
    { id: 'crash', at: 90, crash: { nodes: [3] } },
  ];
  const network = { loss: { probability: 0.5, firstTick: 20, lastTick: 59 } };
  const scenario = clusterInTicks({ nodes: 3, durationTicks: 120, faults, network });

  function lineOf(kind: 'lost' | 'dropped', from: number, link: object): string {
    const { events } = runScenario(scenario, { seed: '1', events: 'messages' });
    const isIt = (event: object) =>
      Object.entries({ kind, ...link }).every(([name, value]) => {
        return (event as Readonly<Record<string, unknown>>)[name] === value;
      });
    const event = [...events].find((one) => one.time >= from && isIt(one))!;
    return textOf(scenario, '1', event.id);
  }

  test('is attributed to network-wide loss', () => {
    expect(lineOf('lost', 20, {})).toContain('Cause: 50% network loss.');
  });

  test('is attributed to a link rule', () => {
    const text = lineOf('lost', 60, { node: 'n2', to: 'n1' });
    expect(text).toContain('Cause: 100% loss set by step "rule".');
    expect(text).toMatch(
      /100% loss from n2 to n1 for gossip and joinReply, since tick 60 \(event \d+, step "rule"\)/,
    );
  });

  test('is attributed to a lose step', () => {
    const text = lineOf('lost', 80, { node: 'n1', to: 'n3' });
    expect(text).toContain('At tick 80');
    expect(text).toContain('Cause: targeted by step "lose".');
  });

  test('is matched to a lose step by its send order within the tick', () => {
    const operation = { at: 80, operation: 'read', key: 'k', value: '', coordinator: 1 } as const;
    const two = clusterInTicks({
      nodes: 3,
      durationTicks: 90,
      store: true,
      network: { loss: { probability: 1, firstTick: 80, lastTick: 80 } },
      workload: {
        announcements: [],
        operations: [
          { id: 'a', ...operation },
          { id: 'b', ...operation },
        ],
      },
      faults: [{ id: 'second', at: 80, lose: { from: 1, to: 3, order: 1 } }],
    });
    const { events } = runScenario(two, { seed: '1', events: 'messages' });
    const lost = events.where({ kind: 'lost', node: 'n1' }).filter(({ to }) => to === 'n3');
    const why = lost.map(({ id }) => /Cause: (.*)\./.exec(textOf(two, '1', id))?.[1]);
    expect(why.length).toBeGreaterThan(1);
    expect(why.map((reason) => reason === 'targeted by step "second"')).toEqual(
      why.map((_, order) => order === 1),
    );
  });

  test('is attributed to a partition', () => {
    const text = lineOf('dropped', 70, { node: 'n1', to: 'n2' });
    expect(text).toContain('Cause: link cut by step "split".');
    expect(text).toMatch(/^70 +CUT +CUT/m);
  });

  test('is attributed to a crashed receiver, whose crash appears in the diagram', () => {
    const text = lineOf('dropped', 90, { to: 'n3' });
    expect(text).toMatch(/n3 crashed at tick 90 \(event \d+, step "crash"\)/);
    expect(text).toMatch(/^90 .*CRASH/m);
  });

  test('is attributed to a full link', () => {
    const full = { ...scenario, network: { ...scenario.network, linkCapacity: 1 } };
    const slow = { ...full, network: { ...full.network, delay: DELAY } };
    const { events } = runScenario(slow, { seed: '1', events: 'messages' });
    const event = events.where({ kind: 'dropped' }).find(({ reason }) => reason === 'link full')!;
    expect(textOf(slow, '1', event.id)).toContain(
      'Cause: the network allows only 1 in-flight message per link.',
    );
  });
});

const DELAY = { distribution: 'constant', ticks: 15 } as const;

test('active faults exclude healed faults, unrelated links and the explained event itself', () => {
  const scenario = clusterInTicks({
    nodes: 4,
    durationTicks: 120,
    faults: [
      { id: 'over', at: 40, partition: [{ nodes: [1] }, { nodes: [2] }], for: 8 },
      { id: 'others', at: 45, link: { loss: 0.5 }, from: { nodes: [3] }, to: { nodes: [4] } },
      { id: 'theirs', at: 50, clock: { nodes: [2, 3] }, driftPpm: 20_000, stepTicks: -5 },
      { id: 'crash', at: 60, crash: { nodes: [2] } },
    ],
  });
  const crashed = textOf(scenario, '1', idOf(scenario, '1', 'crashed', {}));
  expect(crashed).toContain('clock on n2 and n3 runs 2% fast, since tick 50');
  expect(crashed).toContain('clock on n2 and n3 was set 5 ticks back, since tick 50');
  expect(crashed).toContain('step "theirs")');
  expect(crashed).not.toContain('over');
  expect(crashed).not.toContain('others');
  const changed = textOf(
    scenario,
    '1',
    idOf(scenario, '1', 'changed', { step: 'theirs', node: 'n3' }),
  );
  expect(changed).not.toContain('step "theirs")');
});
