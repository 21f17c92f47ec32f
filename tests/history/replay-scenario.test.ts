import { RUN_VERSION } from '../../src/history/run';
import type { FaultStep, ResolvedFault } from '../../src/scenario/model/fault-plan';
import { replayScenario } from '../../src/history/replay-scenario';
import { readSavedRun, type SavedRun } from '../../src/history/saved-run';
import { cluster } from '../../src/scenario/builder/cluster';
import { EVERY_ACTION } from '../support/every-action';
import { savedRun, runWith, throughJson } from '../support/random-plans';

function readBack(saved: object): SavedRun {
  return readSavedRun('run.json', JSON.stringify(saved));
}

describe('a step added to a saved plan by hand', () => {
  const saved = savedRun(EVERY_ACTION, '3');
  const added = (step: object): SavedRun =>
    readBack({ ...saved, plan: { ...saved.plan, faults: [...saved.plan.faults, step] } });

  test('uses its own action as its rule unless it specifies one', () => {
    const crash = { crash: { nodes: [2] }, restartAfter: 5 };
    const step = { id: 'mine', at: 70, announce: ['now'], ...crash };
    const { faults } = added(step).plan;
    expect(faults.slice(0, -1)).toEqual(saved.plan.faults);
    expect(faults.at(-1)).toEqual({ ...step, rule: crash });
    const rule = { crash: { draw: 'one' } };
    expect(added({ ...step, rule }).plan.faults.at(-1)).toEqual({ ...step, rule });
  });

  test('is executed on replay', () => {
    const again = runWith(
      replayScenario(added({ id: 'mine', at: 70, crash: { nodes: [2] } })),
      '3',
      [],
    );
    const mine = again.plan.faults.find(({ id }) => id === 'mine');
    expect(mine).toMatchObject({ at: 70, crash: { nodes: [2] } });
  });

  test('is rejected if its rule is invalid', () => {
    const step = { id: 'mine', at: 70, crash: { nodes: [2] } };
    expect(() => added({ ...step, rule: null })).toThrow(
      '.rule: cannot be null: expected an object',
    );
    expect(() => added({ ...step, rule: { crsh: 1 } })).toThrow(
      '.rule: needs exactly one of crash',
    );
  });
});

test('a saved operation keeps its requested coordinator even if that node was down', () => {
  const down: FaultStep = { id: 'down', at: 20, crash: { nodes: [2] } };
  const read = { operation: 'read', key: 'k', value: '' } as const;
  const scenario = cluster({
    nodes: 4,
    durationTicks: 60,
    store: true,
    faults: [down],
    workload: {
      announcements: [],
      operations: [
        { id: 'of n2', at: 30, coordinator: 2, ...read },
        { id: 'of n3', at: 31, coordinator: 3, ...read },
        { id: 'drawn', at: 32, ...read },
      ],
    },
  });
  const saved = readBack(savedRun(scenario, '1'));
  const [first, second, drawn] = saved.plan.operations;
  expect([first?.coordinator, first?.asked]).toEqual([undefined, 2]);
  expect([second?.coordinator, second?.asked]).toEqual([3, 3]);
  expect(drawn?.coordinator).toBeGreaterThan(0);
  expect(drawn?.asked).toBeUndefined();
  // Replay uses only the plan, not the scenario's workload.
  const bare = { ...saved.scenario, workload: { announcements: [], operations: [] } };
  const again = runWith(replayScenario({ ...saved, scenario: bare }), '1', []);
  expect(again.fingerprint).toBe(saved.fingerprint);
  // Without the crash, the operation goes to the requested coordinator.
  const faults: ResolvedFault[] = [];
  const other = runWith(replayScenario({ ...saved, plan: { ...saved.plan, faults } }), '1', []);
  expect(other.plan.operations[0]?.coordinator).toBe(2);
});

test('a saved run in another format version is rejected with both version numbers', () => {
  const saved = throughJson(savedRun(cluster({ nodes: 2, durationTicks: 20 }), '1'));
  expect(RUN_VERSION).toBe(4);
  const uses = `for this ringsim, which uses version ${RUN_VERSION}`;
  for (const [version, problem] of [
    [RUN_VERSION + 1, `is too new ${uses}; upgrade ringsim`],
    [3, `is too old ${uses}; run the scenario again`],
  ] as const) {
    expect(() => readBack({ ...saved, version })).toThrow(
      `run.json: version ${version} of the format "ringsim run" ${problem}`,
    );
  }
  expect(saved.scenario.cluster.ring.policy).toBe('auto');
});
