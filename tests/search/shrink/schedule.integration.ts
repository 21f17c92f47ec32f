import { fields, membershipProtocol } from 'ringsim';
import { createPlugins } from '../../../src/scenario/builder/plugins';
import { readYaml } from '../../../src/scenario/formats/yaml/read';
import { shrinkFailure } from '../../support/shrink-helpers';

/** n2 sends 1 and 2. n1 keeps the last that arrives, so only their order can break it. */
const protocol = membershipProtocol({
  name: 'pair',
  ownsNode: true,
  messages: { count: { fields: { n: fields.counter } } },
  links: { reliable: true },
  settleTicks: () => 100,
  create(host) {
    let last = 0;
    const send = (n: number) => {
      host.send(1, { kind: 'count', n });
    };
    if (host.self === 2) for (const n of [1, 2]) host.setTimer(10 * n, send.bind(undefined, n));
    return { onMessage: (_, { n }) => (last = n), inspect: () => last };
  },
  eventually: { isLatest: (nodes) => nodes.get('n1') === 2 },
});

test('a schedule ends right after the last step that its failure needs', () => {
  const yaml = `duration: 2s
cluster: { nodes: 2 }
schedule:
  until: 1s
  steps:
    - { wait: 30ms }
    - { deliver: count, from: n2, to: n1 }
    - { wait: 300ms }
    - { deliver: count, from: n2, to: n1 }
expect: [eventually]`;
  const plugins = createPlugins({ protocol });
  const scenario = readYaml('x.yaml', Buffer.from(yaml), [], plugins).scenarioFor('1');
  const { until, steps } = shrinkFailure(scenario, '1').smallest.schedule!;
  expect(steps.filter((step) => 'deliver' in step)).toHaveLength(1);
  expect(until).toBeLessThan(40);
});

test.each(['', 'at: 100ms, '])('a power failure becomes a restart if that is enough: %s', (at) => {
  const amnesiac = membershipProtocol({
    name: 'amnesiac',
    ownsNode: true,
    messages: { hello: { fields: {} } },
    create: (host) => ({ onMessage: () => undefined, inspect: () => host.boot }),
    invariants: { startsOnce: (nodes) => nodes.get('n1') !== 2 },
  });
  const yaml = `duration: 2s
cluster: { nodes: 2 }
schedule: { steps: [{ ${at}restart: n1, unsynced: lost }] }`;
  const plugins = createPlugins({ protocol: amnesiac });
  const scenario = readYaml('x.yaml', Buffer.from(yaml), [], plugins).scenarioFor('1');
  const { steps } = shrinkFailure(scenario, '1').smallest.schedule!;
  expect(steps).toEqual([expect.objectContaining({ restart: 1 })]);
  expect(steps[0]).not.toHaveProperty('unsynced');
});
