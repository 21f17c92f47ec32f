import type { EventView } from '../../../../src/host/base/events';
import { runToEnd } from '../../../../src/run/run-to-end';
import { scenarioOf } from '../../../support/yaml-files';

test('repair sends the record of a round as soon as the round has ended, and not before', () => {
  const scenario = scenarioOf(`duration: 7s
cluster: { nodes: 3, preset: production, replication: { antiEntropy: { every: 700ms } } }
network: { selfMessages: local }
workload: { operations: [{ at: 1s, operation: increment, key: k, value: '1', coordinator: n2 }] }
faults: [{ at: 0s, link: { messages: [keyAccept, keyCommand], loss: 100% } }]`);
  const firstAt = new Map<string, number>();
  const on = ({ kind, time, data }: EventView<'sent' | 'roundEnded'>) => {
    const name = kind === 'sent' ? (data as { kind: string }).kind : kind;
    if (!firstAt.has(name)) firstAt.set(name, time);
  };
  runToEnd(scenario, '1', [{ kinds: ['sent', 'roundEnded'], on }]);
  expect(firstAt.get('want')).toBeLessThan(firstAt.get('roundEnded')!);
  expect(firstAt.get('copy')).toBe(firstAt.get('roundEnded'));
});
