import { createApplication } from '../../../src/application/create-application';
import { defaultSettings, runtimeOptions } from '../../../src/server/config/settings';
import { scenarioOf } from '../../support/yaml-files';

function differences(a: unknown, b: unknown, path: readonly string[] = []): string[] {
  if (typeof a !== 'object' || typeof b !== 'object') return a === b ? [] : [path.join('.')];
  return Object.keys({ ...a, ...b }).flatMap((key) =>
    differences(Reflect.get(a!, key), Reflect.get(b!, key), [...path, key]),
  );
}

test('a node of the production preset differs from one of `serve` only in these settings', () => {
  const scenario = scenarioOf('duration: 1s\ncluster: { nodes: 3, preset: production }');
  const { settings: simulated } = createApplication(scenario, '1').deployment!.flagsOf(1);
  const defaults = defaultSettings();
  const real = { ...defaults, store: { ...defaults.store, ...runtimeOptions(defaults) } };
  expect(new Set(differences(simulated, real))).toEqual(
    new Set([
      // These describe the simulated cluster, and no node reads them.
      ...['nodes', 'preset', 'start', 'starts', 'later', 'nodeOrder'],
      // The real limit depends on the machine. Searches set a small one in some runs.
      'store.maxMemoryBytes',
      // A tiny cache makes simulations read the `lsm` table.
      'store.cacheBytes',
      // Only the simulator's checks need replaced values and the list of recovered keys.
      'store.reportsReplaced',
      'store.reportsRecovered',
    ]),
  );
});
