import { generate } from '../../../src/search/generate/generate-scenario';
import { scenarioOf } from '../../support/yaml-files';

const WRITTEN = scenarioOf('duration: 16s\ncluster: { nodes: 5, preset: production }');

test('some runs have only an early purge, because other faults would block it', () => {
  const runs = Array.from({ length: 66 }, (_, seed) => generate(WRITTEN, String(seed)));
  const enabled = runs.map(({ kinds }) =>
    [...kinds].flatMap(([name, ids]) => (ids.length > 0 ? name : [])),
  );
  // The power failure is the blackout that follows all other faults.
  expect(enabled).toContainEqual(['early purge', 'power failure']);
});
