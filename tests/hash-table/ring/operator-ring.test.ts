import type { Message } from '../../../src/host/base/message';
import { type OperatorOptions, OperatorRing } from '../../../src/hash-table/ring/operator-ring';
import { firstState, type RingState } from '../../../src/hash-table/ring/consensus/ring-state';
import type { PersistedRing } from '../../../src/hash-table/ring/consensus/persisted-ring';
import type { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { fireTimer } from '../../../src/host/timer';
import { courseRing } from '../../support/course-plan';
import { FakeHost } from '../../host/support/fake-host';

const INITIAL = courseRing([3, 1, 2]);
const FIRST = firstState(INITIAL);
const NO_VOTE = { promised: { round: 0, proposer: 0, boot: 0 } };

class Node {
  readonly host = new FakeHost(1);
  readonly versions: RingVersion[] = [];
  readonly storing: { readonly ring: PersistedRing; readonly then: (isKept: boolean) => void }[] =
    [];
  readonly ring: OperatorRing;
  /** The nodes that this node considers down. */
  readonly down = new Set<number>();

  constructor(
    replicas = 1,
    stored?: RingState | 'not read back',
    store?: OperatorOptions['store'],
  ) {
    const initial = INITIAL;
    const members = () => [1, 2, 3];
    const isUp = (node: number) => !this.down.has(node);
    const persist: OperatorOptions['persist'] = (ring, then) => {
      this.storing.push({ ring, then });
    };
    this.ring = new OperatorRing(
      this.host,
      { initial, pending: 'inflate', replicas, retryTicks: 5, members, isUp, persist, store },
      (version) => this.versions.push(version),
    );
    if (stored === 'not read back') return;
    this.ring.recovered(stored && { state: stored, vote: NO_VOTE, isVoter: true }, false);
  }

  /** Completes all pending writes, in order. */
  store(kept = true): this {
    for (const { then } of this.storing.splice(0)) then(kept);
    return this;
  }

  endTick(): this {
    this.store();
    for (const { kind } of this.host.dueTimers('store')) {
      expect(kind.name).toBe('ringChange');
      fireTimer(kind, 0);
    }
    this.host.now++;
    return this;
  }

  incarnations(): number[] {
    return this.ring.current.owners.map(({ incarnation }) => incarnation);
  }
}

test('has its initial owners before any node joins', () => {
  const { ring } = new Node();
  expect(ring.current.epoch).toBe(1);
  expect(ring.current.owners.map(({ address }) => address)).toEqual([1, 2, 3]);
});

test('is published once the local node is up', () => {
  const node = new Node();
  node.ring.joined(1, 0);
  node.endTick();
  expect(node.versions).toEqual([node.ring.current]);
});

test('does not change when members join, fail or leave', () => {
  const node = new Node();
  const before = node.ring.current;
  node.ring.joined(2, 0);
  node.ring.removed();
  node.ring.joined(9, 0);
  node.endTick();
  expect(node.ring.current).toBe(before);
  expect(node.versions).toEqual([]);
});

test('newer incarnations produce one version per tick, in the same epoch', () => {
  const node = new Node();
  node.ring.joined(2, 65_536);
  node.ring.joined(3, 65_536);
  node.endTick();
  expect(node.versions.map(({ epoch }) => epoch)).toEqual([1]);
  expect(node.incarnations()).toEqual([0, 65_536, 65_536]);
});

test('a stale incarnation is ignored', () => {
  const node = new Node();
  node.ring.joined(2, 7);
  node.endTick();
  node.ring.joined(2, 6);
  node.ring.joined(2, 7);
  node.endTick();
  expect(node.versions).toHaveLength(1);
  expect(node.incarnations()).toEqual([0, 7, 0]);
});

test('the newest incarnation wins within a tick', () => {
  const node = new Node();
  node.ring.joined(2, 8);
  node.ring.joined(2, 7);
  node.endTick();
  expect(node.incarnations()).toEqual([0, 8, 0]);
});

const told = (state: RingState) => ({ kind: 'ringState', ...state }) as Message;
const add = (member: number) => ({ kind: 'addOwner', member }) as Message;
const owners = ({ ring }: Node) => ring.current.owners.map(({ address }) => address);
const COMING: RingState = { ...FIRST, epoch: 2, since: 2, coordinator: 2, boot: 1, moving: [9] };
const CAME: RingState = {
  ...COMING,
  epoch: 4,
  since: 4,
  moving: [],
  owners: [
    { first: 1, last: 3 },
    { first: 9, last: 9 },
  ],
};

test('a joining node enters the pending ring with its latest incarnation', () => {
  const node = new Node();
  node.ring.joined(9, 65_536);
  node.ring.onMessage(2, told(COMING));
  node.endTick();
  expect(node.ring.current.next?.ownerOf(9)).toEqual({ address: 9, incarnation: 65_536 });
  node.ring.joined(9, 131_072);
  node.endTick();
  expect(node.ring.current.next?.ownerOf(9)).toEqual({ address: 9, incarnation: 131_072 });
  expect(node.versions.map(({ epoch }) => epoch)).toEqual([2, 2]);
});

/** Ends the tick and returns the prepare messages sent by n1, which completes movements. */
function wanted(node: Node): Message[] {
  const asked = node.endTick().host.take();
  return asked
    .filter(({ message }) => message.kind === 'ringPrepare')
    .map(({ message }) => message);
}

test('a node that gains ranges must report completion again after a restart', () => {
  // Removing n3 gives n1 and n2 new ranges.
  const node = new Node(2);
  node.ring.onMessage(2, told({ ...COMING, moving: [3] }));
  node.endTick().host.take();
  const said = { kind: 'ringStreamed', epoch: 2 } as Message;
  node.ring.onMessage(2, said);
  node.ring.joined(2, 65_536);
  node.ring.onStreamingDone(node.ring.current.name);
  expect(wanted(node)).toEqual([]);
  node.ring.onMessage(2, said);
  expect(wanted(node)).toMatchObject([{ epoch: 3 }, { epoch: 3 }]);
});

test('completion reports for another movement are ignored', () => {
  const node = new Node();
  node.ring.onMessage(2, told(COMING));
  node.endTick().host.take();
  node.ring.onMessage(9, { kind: 'ringStreamed', epoch: 1 } as Message);
  node.ring.onStreamingDone('another');
  expect(wanted(node)).toEqual([]);
  node.ring.onMessage(9, { kind: 'ringStreamed', epoch: 2 } as Message);
  expect(wanted(node)).toHaveLength(2);
});

test('a node with a full disk can still complete a movement in which it gains nothing', () => {
  const node = new Node();
  node.ring.onMessage(2, told(COMING));
  node.store(false);
  node.ring.onMessage(9, { kind: 'ringStreamed', epoch: 2 } as Message);
  const asked = node.host.take().filter(({ message }) => message.kind === 'ringPrepare');
  expect(asked.map(({ to }) => to)).toEqual([2, 3]);
});

test('unrelated messages and commands are not handled', () => {
  const { ring } = new Node();
  expect(ring.onMessage(2, { kind: 'want' })).toBe(false);
  expect(ring.onCommand({ kind: 'operation' })).toBe(false);
});

test('a received state takes effect only after it is persisted', () => {
  const node = new Node();
  node.ring.onMessage(3, told(CAME));
  node.ring.onMessage(2, told(CAME));
  expect(node.storing.map(({ ring }) => ring.state.epoch)).toEqual([4]);
  expect(owners(node)).toEqual([1, 2, 3]);
  expect(owners(node.endTick())).toEqual([1, 2, 3, 9]);
});

/** Fires the retry timer. */
function retry({ host }: Node): void {
  fireTimer(host.timers.find(({ kind }) => kind.name === 'ringRetry')!.kind, 0);
}

test('a state that a full disk rejects is not used, and the write is retried', () => {
  const node = new Node();
  node.ring.onMessage(2, told(CAME));
  node.store(false);
  expect(owners(node.endTick())).toEqual([1, 2, 3]);
  retry(node);
  expect(owners(node.endTick())).toEqual([1, 2, 3, 9]);
});

test('a vote is sent only after it is persisted, and survives a restart', () => {
  const ballot = { round: 1, proposer: 2, boot: 1 };
  const node = new Node();
  node.ring.onMessage(2, { kind: 'ringAccept', ballot, value: COMING } as Message);
  const { ring } = node.storing[0]!;
  expect(node.host.take()).toEqual([]);
  node.store();
  expect(node.host.take()).toMatchObject([{ to: 2, message: { kind: 'ringAccepted', ballot } }]);
  const again = new Node(1, 'not read back');
  again.ring.recovered(ring, false);
  const higher = { round: 2, proposer: 3, boot: 1 };
  again.ring.onMessage(3, { kind: 'ringPrepare', epoch: 2, ballot: higher } as Message);
  again.ring.onMessage(3, { kind: 'ringPrepare', epoch: 2, ballot } as Message);
  again.store();
  expect(again.host.take().map(({ message }) => message)).toMatchObject([
    { kind: 'ringRejected', ballot, promised: higher },
    { kind: 'ringPromise', ballot: higher, accepted: { ballot, value: COMING } },
  ]);
});

test('a preempted proposer backs off and retries with a higher ballot', () => {
  const node = new Node();
  node.ring.onCommand(add(9));
  const first = wanted(node)[0] as unknown as { ballot: object };
  const promised = { round: 7, proposer: 3, boot: 1 };
  node.ring.onMessage(2, {
    kind: 'ringRejected',
    epoch: 2,
    ballot: first.ballot,
    promised,
  } as Message);
  const rounds: unknown[] = [];
  for (let i = 0; i < 3; i++) {
    retry(node);
    rounds.push(...wanted(node));
  }
  expect(rounds[0]).toMatchObject({ ballot: { round: 8, proposer: 1 } });
});

test('a persisted state takes effect immediately at startup', () => {
  const node = new Node(1, CAME);
  expect(owners(node)).toEqual([1, 2, 3, 9]);
  expect(node.versions).toEqual([node.ring.current]);
  expect(node.host.recorded('ringChanged')).toMatchObject([{ epoch: 4, added: [9] }]);
  // An older state is ignored and answered with the newer one.
  node.ring.onMessage(3, told(COMING));
  expect(node.host.take()).toMatchObject([{ to: 3, message: { kind: 'ringState', epoch: 4 } }]);
  expect(node.storing).toEqual([]);
});

test('before recovery, received states are ignored and commands are deferred', () => {
  const node = new Node(1, 'not read back');
  node.ring.onMessage(2, told(CAME));
  node.ring.onCommand(add(8));
  expect([node.storing, node.host.take()]).toEqual([[], []]);
  node.ring.recovered({ state: CAME, vote: NO_VOTE, isVoter: true }, false);
  expect(wanted(node)).toMatchObject([{ epoch: 5 }, { epoch: 5 }, { epoch: 5 }]);
});

test('any node can reconstruct a version from its name', () => {
  const node = new Node(1, { ...CAME, moving: [2] });
  const { name } = node.ring.current;
  const again = new Node(1, { ...CAME, coordinator: 3, moving: [2] }).ring.current;
  const later = new Node().ring.versionNamed(name);
  expect([again.name, later?.name]).toEqual([name, name]);
  expect(later?.inspect()).toEqual(node.ring.current.inspect());
  expect(node.ring.versionNamed('4 1 0')).toBeUndefined();
});

/** Returns the messages of one kind that a node sends in a number of retry periods. */
function sentIn({ host }: Node, periods: number, kind: string) {
  for (const end = host.now + 5 * periods; host.now <= end; host.now++)
    for (const timer of host.dueTimers('store')) fireTimer(timer.kind, 0);
  return host.take().filter(({ message }) => message.kind === kind);
}

test('a restarted member gets the next gossip, but not all later ones', () => {
  const node = new Node(1, CAME);
  node.ring.joined(9, 65_536);
  const [first, ...later] = sentIn(node, 4, 'ringState').map(({ to }) => to);
  expect(first).toBe(9);
  expect(later).not.toHaveLength(0);
  expect(later).not.toContain(9);
});

test('a node reports its problems to its peers, and their end once', () => {
  const status = { isRebuilding: true, memory: { usedBytes: 0 } };
  const node = new Node(1, CAME, { status: () => status } as OperatorOptions['store']);
  const reports = () => sentIn(node, 3, 'ringHealth').filter(({ to }) => to === 2);
  expect(reports()[0]).toMatchObject({ message: { conditions: ['rebuilding'] } });
  status.isRebuilding = false;
  expect(reports()).toMatchObject([{ message: { conditions: [] } }]);
});
