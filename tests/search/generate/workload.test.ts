import type { Script } from '../../../src/scenario/sections/workload';
import { withGeneratedWorkload } from '../../../src/search/generate/cluster/workload';
import { RandomRoot } from '../../../src/simulation/random';
import { scenarioOf } from '../../support/yaml-files';

/** Returns the client settings that 40 seeds generate from a workload with eight keys. */
function generatedWith(mix: string, rate = '5/s', store = 'replication: {}') {
  const scenario = scenarioOf(`
duration: 10s
cluster: { nodes: 3, ${store} }
workload: { clients: 2, ratePerClient: ${rate}, keys: 8, mix: ${mix} }
`);
  return Array.from({ length: 40 }, (_, seed) => {
    const { workload } = withGeneratedWorkload(scenario, new RandomRoot(String(seed)));
    return (workload as Script).clients!;
  });
}

test('the generated key count can be lower, equal or higher', () => {
  const signs = generatedWith('{ read: 100% }').map(({ keys }) => Math.sign(keys.count - 8));
  expect(new Set(signs)).toEqual(new Set([-1, 0, 1]));
});

test.each([
  ['{ read: 80%, put: 10%, delete: 10% }', [0.1, 0.4], [0.1, 0.4]],
  ['{ read: 80%, update: 10%, delete: 10% }', [0.1, 0.4], [0]],
  ['{ read: 80%, update: 20% }', [0], [0]],
])('the mix %s gets more deletes and puts only if it already has some', (given, deletes, puts) => {
  const generated = generatedWith(given);
  expect(new Set(generated.map(({ mix }) => mix.delete))).toEqual(new Set(deletes));
  expect(new Set(generated.map(({ mix }) => mix.put ?? 0))).toEqual(new Set(puts));
});

test('only a large workload is slowed down', () => {
  const intervals = (rate?: string) =>
    new Set(generatedWith('{ read: 100% }', rate).map(({ intervalTicks }) => intervalTicks));
  expect(intervals()).toEqual(new Set([200]));
  expect(intervals('100/s')).toEqual(new Set([10, 20, 40]));
});

test('some runs add transactions to a workload of Redis commands, and to no other', () => {
  const sharesOf = (mix: string) =>
    new Set(
      generatedWith(mix, '5/s', 'preset: production').map(({ mix: { read, transaction = 0 } }) =>
        [read, transaction].join(),
      ),
    );
  expect(sharesOf('{ read: 50%, change: 50% }')).toEqual(new Set(['0.5,0', '0.25,0.5']));
  expect(sharesOf('{ read: 50%, put: 50% }')).toEqual(new Set(['0.5,0']));
});
