import { runScenario, type Scenario } from '../../src/index';
import { explainedCheck } from '../support/explained-runs';
import { clusterInTicks } from '../support/cluster-in-ticks';

const create = { operation: 'create', key: 'k', value: 'v', coordinator: 1 } as const;

function scenarioOf(faults: Scenario['faults'], expect: Scenario['expect']): Scenario {
  const operations = [
    { id: 'first', at: 50, ...create },
    { id: 'second', at: 55, ...create },
  ];
  return clusterInTicks({
    nodes: 4,
    durationTicks: 120,
    store: true,
    faults,
    expect,
    workload: { announcements: [], operations },
  });
}

function textOf(scenario: Scenario, name: string): string[] {
  return explainedCheck(scenario, '1', name).map(({ lines }) => {
    return lines.join('\n').replace(/\n +(?=\S)/g, ' ');
  });
}

test('each failing check with the given name is explained in order', () => {
  const scenario = scenarioOf(
    [],
    [
      { check: 'outcome', operation: 'first', is: 'fail' },
      { check: 'outcome', operation: 'first', is: 'ok' },
      { check: 'outcome', operation: 'second', is: 'unknown' },
    ],
  );
  const [first, second, ...others] = textOf(scenario, 'outcome');
  expect(first).toContain('n1\'s create of "k" (request 1) succeeded');
  expect(second).toContain('n1\'s create of "k" (request 2) failed');
  expect(others).toEqual([]);
});

test('a passing check has no explanation', () => {
  const [{ verdict, lines } = { verdict: undefined, lines: [''] }] = explainedCheck(
    scenarioOf([], []),
    '1',
    'viewsAgree',
  );
  expect(verdict?.verdict).toBe('pass');
  expect(lines).toEqual([]);
});

test('availability: counts the causes and explains the first unanswered operation', () => {
  const alone: Scenario['faults'] = [
    { id: 'alone', at: 40, partition: [{ nodes: [1] }, { nodes: [2, 3, 4] }] },
  ];
  const scenario = scenarioOf(alone, [{ check: 'availability', atLeast: 0.9 }]);
  const [text] = textOf(scenario, 'availability');
  const { events } = runScenario(scenario, { seed: '1' });
  const [first] = events.where({ kind: 'completed' });
  expect(text).toMatch(/^At .*, n1's create of "k" \(request 1\) ended with outcome unknown/m);
  expect(text).toContain('was blocked at tick 50 (link cut by step "alone")');
  expect(text).toContain(
    '2 operations were not answered (2 at n1): partition: 2, from tick 50 to tick 55',
  );
  expect(text).toContain(`The first: --event ${first!.id}`);
});

test('availability: an operation rejected by full disks counts as unanswered', () => {
  const full: Scenario['faults'] = [{ id: 'f', at: 10, disk: { nodes: [1, 2, 3, 4] }, full: true }];
  const [text] = textOf(
    scenarioOf(full, [{ check: 'availability', atLeast: 0.9 }]),
    'availability',
  );
  expect(text).toMatch(/^At .*, n1's create of "k" \(request 1\) failed/m);
  expect(text).toContain('2 operations were not answered (2 at n1): disk full: 2,');
});

test('availability: a window includes only the operations that began in it', () => {
  const alone: Scenario['faults'] = [
    { id: 'alone', at: 40, partition: [{ nodes: [1] }, { nodes: [2, 3, 4] }] },
  ];
  const late = { check: 'availability', atLeast: 0.9, firstTick: 52 } as const;
  const [text] = textOf(scenarioOf(alone, [late]), 'availability');
  expect(text).toMatch(/^At .*, n1's create of "k" \(request 2\) ended with outcome unknown/m);
  expect(text).toContain('1 operation that began at tick 52 or later was not answered (1 at n1)');
  const [early] = textOf(
    scenarioOf(alone, [{ ...late, firstTick: 1, lastTick: 52 }]),
    'availability',
  );
  expect(early).toContain('1 operation that began between tick 1 and tick 52 was not answered');
});

test("availability: counts an operation that its coordinator's crash abandoned", () => {
  const crash: Scenario['faults'] = [{ id: 'crash', at: 56, crash: { nodes: [1] } }];
  const [text] = textOf(scenarioOf(crash, []), 'availability');
  expect(text).toContain('1 operation was not answered (1 at n1): dead node: 1, at tick 55');
});

test('messageLoad: breaks messages down by type and by sender', () => {
  const scenario = scenarioOf([], [{ check: 'messageLoad', atMost: 1 }]);
  const { events } = runScenario(scenario, { seed: '1', events: 'messages' });
  const sent = events.where({ kind: 'sent' });
  const gossip = sent.filter(({ type }) => type === 'gossip').length;
  const [text] = textOf(scenario, 'messageLoad');
  expect(text).toContain(`Messages sent: ${sent.length}.\nBy type: gossip ${gossip} (`);
  expect(text).toMatch(/By sender: n\d \d+ \(\d+(\.\d)?%\), /);
});

test.each(['failedRemoved', 'viewsAgree'])(
  '%s: explains why a failed node is still in a view',
  (name) => {
    const crash: Scenario['faults'] = [{ id: 'late', at: 100, crash: { nodes: [3] } }];
    const [text] = textOf(scenarioOf(crash, []), name);
    expect(text).toMatch(
      /^At tick 100 \(event \d+, step "late"\), n3 crashed\. .* n3 was still in n1's view/m,
    );
    expect(text).toMatch(
      /is within the protocol's declared limit of 21 ticks\. n1 suspected n3 at tick 10\d \(event \d+\)/,
    );
    expect(text).toContain(
      'A member is suspected after 5 ticks without a new heartbeat (`fail`) and removed after 20 ticks (`remove`).',
    );
  },
);

test('viewsAgree: traces a missing member to its removal', () => {
  const split: Scenario['faults'] = [
    { id: 'split', at: 60, partition: [{ nodes: [1, 2] }, { nodes: [3, 4] }] },
  ];
  const [text] = textOf(scenarioOf(split, []), 'viewsAgree');
  expect(text).toMatch(
    /^At tick 8\d \(event \d+\), n1 removed n[34]\..*all blocked \(link cut by step "split"\)/ms,
  );
});
