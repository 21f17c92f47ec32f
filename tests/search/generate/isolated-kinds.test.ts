import { generate } from '../../../src/search/generate/generate-scenario';
import { scenarioOf } from '../../support/yaml-files';

const WRITTEN = scenarioOf('duration: 16s\ncluster: { nodes: 5, preset: production }');

test('some runs have only an early purge, because other faults would block it', () => {
  const round = Array.from({ length: 22 }, (_, seed) => generate(WRITTEN, String(seed)));
  const enabled = round.map(({ kinds }) =>
    [...kinds].flatMap(([name, ids]) => (ids.length > 0 ? name : [])),
  );
  // The power failure is the blackout that may follow all other faults.
  const others = enabled.map((names) => names.filter((name) => name !== 'power failure'));
  expect(others).toContainEqual(['early purge']);
});
