import { type Assumption, cluster, membershipProtocol } from '../../src';
import { assumptionsRestrictOrder } from '../../src/search/plan/assumption-scope';

test.each<[string, boolean, Assumption]>([
  ['one node down at a time', false, (fault, up) => fault.kind !== 'crash' || up.size === 3],
  ['two crashes', false, ({ kind }, _, { faults }) => kind !== 'crash' || faults.length < 2],
  ['no partitions', true, ({ kind }) => kind !== 'partition'],
  ['no pause of n3', true, (fault) => fault.kind !== 'pause' || fault.node !== 'n3'],
  ['no fault of a single link', true, (fault) => fault.kind !== 'link' || fault.from === undefined],
  ['no late faults', true, (_, __, { now }) => now < 1000],
  ['few faults', true, (_, __, { faults }) => faults.length < 2],
  ['no faults in some state', true, (_, up) => ![...up.values()].includes('busy')],
  ['no faults after an event', true, (_, __, run) => !('elected' in (run.memory as object))],
])('the assumption "%s" restricts the order: %s', (_, restricts, assumption) => {
  const protocol = membershipProtocol({
    name: 'mine',
    ownsNode: true,
    messages: {},
    create: () => ({ onMessage: () => undefined, inspect: () => 0 }),
    assumptions: { assumption },
  });
  const scenario = cluster({ nodes: 3, duration: '1s' }, { protocol });
  expect(assumptionsRestrictOrder(scenario.cluster)).toBe(restricts);
});
