/** `node library.js CALL SIZE`: makes one call of the library, on `x.yaml` in the current directory. */

import {
  checkLinearizability,
  compareScenario,
  failureRisks,
  loadRecording,
  loadScenario,
  registerModel,
  runScenario,
  saveRun,
  searchScenario,
  simulation,
} from 'ringsim';

const FILE = 'x.yaml';

/** Writes `count` keys one at a time, as a test does, and calls `look` after each. */
function step(count: number, look: (sim: ReturnType<typeof simulation>, key: string) => unknown) {
  const sim = simulation(loadScenario(FILE)).settle();
  for (let i = 0; i < count; i++) {
    sim.result(sim.node('n1').put(`k${i}`, 'v'));
    look(sim, `k${i}`);
  }
}

const CALLS: Readonly<Record<string, (size: number) => unknown>> = {
  runScenario: () => runScenario(loadScenario(FILE)),
  events: () => runScenario(loadScenario(FILE)).events.filter(({ kind }) => kind === 'served'),
  saveRun: () => {
    saveRun(runScenario(loadScenario(FILE)), 'saved-by-library');
  },
  searchScenario: () => {
    searchScenario(loadScenario(FILE), { seeds: 2 });
  },
  compareScenario: () => compareScenario(FILE, { vary: { 'network.loss': ['0%'] }, seeds: 1 }),
  failureRisks: () => failureRisks(loadScenario(FILE)),
  loadRecording: () => loadRecording('recordings'),
  queries: (size) => {
    step(size, (sim, key) => [
      sim.events.where({ key }),
      sim.node(sim.replicasOf(key)[0]!).stored(key),
    ]);
  },
  settle: (size) => {
    step(size, (sim) => sim.settle());
  },
  checkLinearizability: (size) =>
    checkLinearizability(
      registerModel(),
      Array.from({ length: size }, (_, i) => ({
        input: { type: 'write' as const, value: i },
        invokedAt: i,
        completedAt: i + 3,
      })),
    ),
};

CALLS[process.argv[2]!]!(Number(process.argv[3]));
