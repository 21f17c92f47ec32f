import type { RecordedEvent } from '../../../src/host/base/message';
import type {
  ForceCommand,
  RingCommand,
} from '../../../src/hash-table/ring/consensus/ring-messages';
import type { RingFacts } from '../../../src/hash-table/ring/diagnosis';
import type { RingStatus } from '../../../src/hash-table/ring/ring-status';
import type { NodeStatus } from '../../../src/node/node';
import { Departures } from '../../../src/node/cluster/departures';
import type { OwnerChange, RingOutcome } from '../../../src/node/redis/commands/ring-control';
import { RingOperator } from '../../../src/server/admin/ring-operator';
import { withProgress } from '../../../src/node/cluster/ring-progress';

const OWNERS: RingStatus = { epoch: 5, owners: ['n1', 'n2', 'n3'], next: [] };
const GOES = { member: 'n3', change: 'goes' } as const;
const NAMES = ['n1', 'n2', 'n3', 'n4'] as const;

/** A RingOperator on a stub node that records commands without applying them. */
function operatorOf(
  ring: RingStatus,
  members: readonly (typeof NAMES)[number][] = NAMES,
  facts: Partial<RingFacts> = {},
) {
  const commands: (RingCommand | ForceCommand)[] = [];
  const node = { ring };
  const operator = new RingOperator({
    self: 1,
    status: () => ({ members, ring: node.ring }),
    facts: () =>
      ({
        state: { owners: [{ first: 1, last: 3 }], moving: [] as number[] },
        isUp: (node: number) => members.includes(NAMES[node - 1]!),
        contactOf: () => ({ host: 'wrong', port: 7000 }),
        ...facts,
      }) as RingFacts,
    info: () => ({}),
    ids: () => new Map(NAMES.map((name, i) => [`node${name.slice(1)}`, i + 1])),
    command: (command) => commands.push(command),
  });
  const outcomes: RingOutcome[] = [];
  const ask = (change: OwnerChange) => {
    operator.change(change, (outcome) => outcomes.push(outcome));
  };
  return { node, operator, commands, outcomes, ask };
}

const CHANGED = { kind: 'ringChanged' } as unknown as RecordedEvent;

test.each<[string, OwnerChange, Partial<RingStatus>]>([
  [
    'unknown node node9; known nodes: node1 node2 node3 node4',
    { kind: 'remove', member: 'node9' },
    {},
  ],
  ['node4 is not an owner', { kind: 'remove', member: 'node4' }, {}],
  ['node4 is not an owner', { kind: 'replace', replaced: 'node4', member: 'node3' }, {}],
  ['node3 is already an owner', { kind: 'add', member: 'node3' }, {}],
  ['node3 is already an owner', { kind: 'replace', replaced: 'node2', member: 'node3' }, {}],
  [
    'node4 is already joining or leaving',
    { kind: 'replace', replaced: 'node2', member: 'node4' },
    { next: [{ member: 'n4', change: 'comes' }] },
  ],
])('%s: rejects %j without submitting it', (reason, change, status) => {
  const { ask, outcomes, commands } = operatorOf({ ...OWNERS, ...status });
  ask(change);
  expect(outcomes).toEqual([
    { outcome: 'refused', reason: expect.stringContaining(reason) as string },
  ]);
  expect(commands).toEqual([]);
});

test('a node that is down is not added', () => {
  const { ask, outcomes } = operatorOf(OWNERS, ['n1', 'n2', 'n3']);
  ask({ kind: 'add', member: 'node4' });
  expect(outcomes).toEqual([{ outcome: 'refused', reason: 'node4 is down; start it first' }]);
});

test.each<[OwnerChange, Partial<RingFacts>]>([
  [{ kind: 'add', member: 'node4' }, { isConnected: () => false }],
  [{ kind: 'replace', replaced: 'node2', member: 'node4' }, { isUnreachable: () => true }],
])('%j is rejected if the node cannot be reached', (change, facts) => {
  const { ask, outcomes, commands } = operatorOf(OWNERS, NAMES, facts);
  ask(change);
  const reason = expect.stringMatching(/^cannot reach node4 at wrong:7000.*--advertise/) as string;
  expect(outcomes).toEqual([{ outcome: 'refused', reason }]);
  expect(commands).toEqual([]);
});

test('a change is reported as started only once it appears in the ring', () => {
  const { ask, outcomes, commands, node, operator } = operatorOf(OWNERS);
  ask({ kind: 'replace', replaced: 'node2', member: 'node4' });
  expect(commands).toEqual([{ kind: 'replaceOwner', member: 4, replaced: 2 }]);
  node.ring = { ...OWNERS, next: [GOES] };
  operator.onEvent(CHANGED);
  expect(outcomes).toEqual([]);
  node.ring = { ...OWNERS, next: [GOES, { member: 'n4', change: 'comes', replaces: 'n2' }] };
  operator.onEvent(CHANGED);
  operator.onEvent(CHANGED);
  expect(outcomes).toEqual([{ outcome: 'begun' }]);
});

test('a rejection by the ring is reported with its reason', () => {
  const { ask, outcomes, operator } = operatorOf(OWNERS);
  ask({ kind: 'remove', member: 'node3' });
  const reason = 'too few owners would be left';
  operator.onEvent({ kind: 'moveRefused', member: 2, reason } as RecordedEvent);
  expect(outcomes).toEqual([]);
  operator.onEvent({ kind: 'moveRefused', member: 3, reason } as RecordedEvent);
  expect(outcomes).toEqual([
    {
      outcome: 'refused',
      reason:
        'fewer nodes than the replication factor would remain; add another node first, or start one with --spare and run owners replace',
    },
  ]);
});

test('the outcome is unknown if the owners do not decide in time', () => {
  jest.useFakeTimers();
  const { ask, outcomes } = operatorOf(OWNERS);
  ask({ kind: 'remove', member: 'node3' });
  jest.runAllTimers();
  jest.useRealTimers();
  expect(outcomes).toMatchObject([{ outcome: 'unknown' }]);
});

test('a progress report applies only to its own ring version', () => {
  const ring: RingStatus = {
    ...OWNERS,
    movement: { ...GOES, ready: ['n1'], awaited: ['n2', 'n4'] },
  };
  const told = { kind: 'ringProgress', epoch: 5, ready: [1, 2] } as const;
  expect(withProgress(ring, told).movement).toMatchObject({ awaited: ['n4'], ready: ['n1', 'n2'] });
  expect(withProgress(ring, { ...told, epoch: 4 })).toBe(ring);
});

test('a node has departed only if it is neither a member nor a current or pending owner', () => {
  const departures = new Departures();
  const departed = (status: NodeStatus) => departures.collect(status).departed;
  const coming = { member: 'n4', change: 'comes' } as const;
  expect(departed({ members: ['n1', 'n2', 'n4'], ring: OWNERS })).toEqual([]);
  expect(departed({ members: ['n1'], ring: { ...OWNERS, next: [coming] } })).toEqual([]);
  expect(departed({ members: ['n1'], ring: { ...OWNERS, owners: ['n1', 'n3'] } })).toEqual([2, 4]);
});
