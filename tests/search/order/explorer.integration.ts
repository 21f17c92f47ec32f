import { readFileSync } from 'node:fs';
import { loadScenario, runScenario } from 'ringsim';
import { withRunLimits } from '../../../src/application/run-limits';
import { reproducerYaml } from '../../../src/outputs/reproducer';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { causeOf } from '../../../src/search/report/cause';
import { caveatLines } from '../../../src/search/coverage/caveats';
import { Explorer } from '../../../src/search/order/explorer';
import { scheduleSourceOf, withSteps } from '../../../src/search/order/schedule-source';
import { runSeedSync } from '../../support/run-seed';
import { failureIn } from '../../../src/search/shrink/trials';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { TUNED, writeCase } from '../../../bench/search/protocols/cases';
import { shrinkSync } from '../../support/shrink-helpers';
import { sweep } from '../../support/trials';
import { leaseStore } from './lease-store';

const a = tempDirectoryPerTest();
afterEach(() => jest.restoreAllMocks());

const load = (name: string) =>
  loadScenario(
    writeCase(
      TUNED.find((each) => each.name === name)!,
      a.here.at('.'),
    ),
  );

function explorerOf(scenario: Scenario, seed = '1'): Explorer {
  const source = scheduleSourceOf({ scenario, seed }, 'survivable')!;
  return new Explorer(source.scenario, '1', source);
}

/** Returns the first failure as the simulator has confirmed and shrunk it. */
function reproducerOf(scenario: Scenario, work = 2_000_000, seed = '1'): Scenario | undefined {
  const explorer = explorerOf(scenario, seed);
  while (!explorer.explore()) if (explorer.work > work) return undefined;
  const { stepper, failure } = explorer.cluster!;
  const proposed = withSteps(explorer.setup.scenario, stepper.schedule, stepper.steps);
  return shrinkSync({ ...proposed, durationTicks: stepper.now + 1 }, '1', failure!)?.scenario;
}

test.each(
  sweep<[string, number]>(
    [['paxos-stalePromise', 30]],
    [
      ['abd-noWriteBack', 25],
      ['vr-longestLog+assume', 30],
      ['raft-duplicate-votes', 12],
    ],
  ),
)('%s shrinks to a median of at most %i steps', (name, steps) => {
  const scenario = load(name);
  const lengths = ['1', '2', '3'].map(
    (seed) => reproducerOf(scenario, undefined, seed)!.schedule!.steps.length,
  );
  expect(lengths.sort((x, y) => x - y)[1]).toBeLessThanOrEqual(steps);
});

test('no timer fires early, so only the wrong lease fails', () => {
  const scenarioOf = (from: 'request' | 'reply') =>
    loadScenario('examples/raft.yaml', { store: leaseStore(from) });
  expect(reproducerOf(scenarioOf('reply'), 100_000)!.expect).toEqual([{ check: 'linearizable' }]);
  expect(reproducerOf(scenarioOf('request'), 100_000)).toBeUndefined();
});

test('a saved schedule still fails after its timeouts change', () => {
  const scenario = reproducerOf(load('raft-stale-votes'))!;
  a.here.write('saved.yaml', reproducerYaml({ scenario, seed: '1' }, a.here.at('.')));
  const text = readFileSync(a.here.at('plugin.ts'), 'utf8');
  for (const ticks of [100, 200, 1200]) {
    a.here.write('plugin.ts', text.replace('ELECTION_TICKS = 150', `ELECTION_TICKS = ${ticks}`));
    const { expected } = runScenario(loadScenario(a.here.at('saved.yaml')));
    expect(expected).toMatchObject([{ verdict: { verdict: 'fail' } }]);
  }
});

test('few runs start after the protocol has finished', () => {
  const explorer = explorerOf(load('paxos-none'));
  const runs = Array.from(
    { length: 300 },
    () => explorer.explore() || explorer.cluster!.stepper.steps.length,
  );
  expect(runs.filter((steps) => steps === 0).length).toBeLessThan(10);
});

describe('a plug-in that sends itself six numbers', () => {
  /** @param rarely runs if they arrive in reverse order, which a timed run does not achieve */
  function scenarioOf(rarely: string, { top = '', start = '', more = '' } = {}): Scenario {
    a.here.write(
      'p.js',
      `${top}
      module.exports = ({ fields }) => ({
        name: 'numbers', ownsNode: true, tolerates: ['delay', 'partition', 'pause'],
        messages: { number: { fields: { n: fields.counter } }, big: { fields: { text: fields.text(9000) } } },
        create(host) {
          let [seen, ok] = ['', true];
          ${start}
          for (let n = 1; n <= 6; n++) host.send(host.self, { kind: 'number', n });
          return {
            onMessage(_, { kind, n }) {
              if (kind === 'big') ok = false;
              else if ((seen += n) === '654321') { ${rarely} }
            },
            inspect: () => ({ ok, seen }),
          };
        },
        invariants: { ok: (nodes) => [...nodes.values()].every(({ ok }) => ok) },
      });`,
    );
    a.here.write('s.yaml', `protocol: ./p.js\nduration: 2s\ncluster: { nodes: 2 }\n${more}`);
    return loadScenario(a.here.at('s.yaml'));
  }
  const search = (scenario: Scenario, seed = '8') => runSeedSync({ scenario, seed }, 'survivable');

  test('reports what was explored, the same each time, and prints nothing', () => {
    const log = jest.spyOn(console, 'log');
    const scenario = scenarioOf('console.log(seen)');
    const { result } = search(scenario);
    const { schedules, simulated, states, neverArrived } = result.coverage!.explored!;
    expect([schedules >= 100, simulated < 10, states.length]).toEqual([true, true, 256]);
    expect(neverArrived).toEqual(['big']);
    expect(search(scenario).result).toEqual(result);
    expect(log).not.toHaveBeenCalled();
  });

  test.each([
    ['ok = false', 'violated'],
    ['throw new RangeError()', 'RangeError'],
    ["host.send(1, { kind: 'number' })", 'TypeError'],
    ['for (;;);', 'hang'],
  ])('fails with `%s`', (rarely, code) => {
    const limitMs = code === 'hang' ? 300 : 3000;
    const run = withRunLimits(limitMs, Infinity, () => search(scenarioOf(rarely)));
    expect(run.result).toMatchObject({
      failure: { code },
      coverage: { explored: { simulated: 0 } },
    });
  });

  test('a failure that the simulator does not confirm is only counted', () => {
    const send = "host.send(1, { kind: 'big', text: 'x'.repeat(8000) })";
    const { result } = search(scenarioOf(send, { more: 'network: { maxMessageSize: 1kB }' }));
    expect(result.failure).toBeUndefined();
    expect(caveatLines(result.caveats!, 1)).toContain(
      'Failures in the explorer that the simulator did not confirm: invariants',
    );
  });

  test('the cause of an exception lists the steps', () => {
    const scenario = reproducerOf(scenarioOf('throw new RangeError()'))!;
    expect(causeOf({ scenario, seed: '1' }).join('\n')).toMatch(
      /^The run crashed.* 7 +n\d +number \{n: 1\} from/s,
    );
  });

  test('state in the module hides no failure', () => {
    const start = 'if (++boots > 2) return { onMessage() {}, inspect: () => ({ ok }) };';
    const scenario = scenarioOf('ok = false', { top: 'let boots = 0;', start });
    expect(reproducerOf(scenario)).toBeDefined();
  });

  test('state in the module causes no failure', () => {
    const { result } = search(
      scenarioOf('', { top: 'let boots = 0;', start: 'ok = ++boots <= 2;' }),
    );
    expect(result).toMatchObject({ failure: undefined, caveats: [] });
  });

  test.each(['steps: []', 'steps: [{ wake: n1 }]'])(
    'a failure before the start of a schedule with %s shrinks to a valid file',
    (steps) => {
      const more = `schedule: { from: 1500ms, ${steps} }`;
      const whole = scenarioOf('', { start: 'host.setTimer(38, () => (ok = false));', more });
      const { scenario } = shrinkSync(whole, '1', failureIn(whole, '1')!)!;
      a.here.write('saved.yaml', reproducerYaml({ scenario, seed: '1' }, a.here.at('.')));
      expect(failureIn(loadScenario(a.here.at('saved.yaml')), '1')).toMatchObject({ site: 'ok' });
    },
  );
});
