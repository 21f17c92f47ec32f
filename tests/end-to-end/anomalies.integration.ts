import { toYaml } from '../../src/scenario/formats/yaml/write';
import { ANOMALIES, unexpectedVerdicts, verdictsOf } from '../support/anomalies';
import { differences } from './support/differences';
import { problemsIn, scenarioOf } from '../support/yaml-files';

/** anomalies.slow.ts runs 100 seeds. */
const SEEDS = 1;

/** The parts of a scenario in which a fault and its cure may differ. */
const SETTINGS = /^(cluster\.(membership|store|ring|storage|cpu)|workload\.clients\.cache)\./;

function faultOf(name: string): string {
  return ANOMALIES.find((anomaly) => anomaly.name.startsWith(name))!.fault;
}

test('the catalog is complete', () => {
  expect([...new Set(ANOMALIES.map(({ name }) => name.slice(0, 3)))]).toEqual([
    'S01',
    'S02',
    'S03',
    'S04',
    'S05',
    'S06',
    'S08',
    'S10',
    'S11',
    'S12',
    'S13',
    'S14',
    'S15',
    'S16',
    'S17',
    'S18',
    'S19',
    'S20',
    'S21',
    'S22',
    'S23',
    'S24',
    'S25',
    'S26',
    'S27',
  ]);
});

describe.each(ANOMALIES)('$name', (anomaly) => {
  const { fault, cure } = anomaly;

  test('differs from its cure in one setting', () => {
    const wrong = scenarioOf(fault);
    const right = scenarioOf(cure);
    const changed = differences({ ...wrong, name: '' }, { ...right, name: '' });
    const { protocol } = wrong.cluster.membership;
    const isOther = protocol !== right.cluster.membership.protocol;
    // An atomic store allows other types of operations.
    const isOperationType = (path: string) =>
      right.cluster.store?.atomic === true && /^workload\.operations\.\d+\.operation$/.test(path);
    // Pending replicas need the `operator` policy and rebalancing, so their defaults follow those.
    const isImplied = (path: string) =>
      changed.some((each) => /ring\.policy$|rebalance$/.test(each)) &&
      /ring\.(pending|streamFrom|epochCheck)$/.test(path);
    const settings = changed
      .filter((path) => !isOperationType(path) && !isImplied(path))
      .map((path) => path.replace(/\.\d+$/, ''));
    if (isOther) {
      expect(changed).toContain('cluster.membership.protocol');
      // A different protocol also has different defaults.
      for (const path of changed) expect(path).toMatch(/^cluster\.membership\./);
    } else expect(settings).toEqual([expect.stringMatching(SETTINGS)]);
    expect([wrong.expect.length, wrong.expectFailure.length]).toEqual([1, 0]);
  });

  test('starts with the schema line and a description', () => {
    for (const text of [fault, cure]) {
      const [first, second] = text.split('\n');
      expect(first).toBe('# yaml-language-server: $schema=../../scenario.schema.json');
      expect(second).toMatch(/^# ([A-Z]|n\d)/);
    }
  });

  test('round-trips through YAML', () => {
    const scenario = scenarioOf(cure, '7');
    expect(scenarioOf(toYaml(scenario), 'another')).toEqual(scenario);
  });

  test('fails with the fault and passes with the cure', () => {
    expect(unexpectedVerdicts(anomaly, SEEDS)).toEqual([]);
  });
});

describe('a restarted node rejoins', () => {
  const undead = faultOf('S18');
  const knowing = (incarnations: string) =>
    undead.replace('incarnations: forgotten', `incarnations: ${incarnations}`);

  test.each(['kept', 'clock', 'learned'])('with incarnations: %s', (incarnations) => {
    expect(verdictsOf(knowing(incarnations), '1')).toEqual(['viewsAgree: pass']);
  });

  test('after its clock steps back, because its peers report its removal', () => {
    const stepped = knowing('clock').replace(
      'faults:',
      'faults:\n  - { at: 50s, clock: { nodes: n3, step: -40s } }',
    );
    expect(verdictsOf(stepped, '1')).toEqual(['viewsAgree: pass']);
  });
});

describe('quorums of two ring versions', () => {
  const fault = faultOf('S12-ring-changes-at-once');

  test('intersect if every pending replica must also acknowledge', () => {
    expect(verdictsOf(fault.replace('pending: none', 'pending: inflate'), '1')).toEqual([
      'quorumsMeet: pass',
    ]);
  });

  test('do not intersect with only the epoch check', () => {
    expect(
      verdictsOf(fault.replace('pending: none', 'pending: none, epochCheck: on'), '1'),
    ).toEqual(['quorumsMeet: fail']);
  });
});

test('pending replicas are rejected if rebalancing is disabled', () => {
  const text = faultOf('S23').replace('tokens: 1', 'tokens: 1, pending: slot');
  expect(problemsIn(text)).toEqual([
    expect.stringContaining('rebalance: cannot be false unless ring.pending is none'),
  ]);
});
