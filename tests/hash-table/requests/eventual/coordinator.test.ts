import type { RingVersion } from '../../../../src/hash-table/ring/ring-version';
import type { CoordinatorOptions } from '../../../../src/hash-table/store/store-options';
import { NO_VERSION } from '../../../../src/hash-table/data/record';
import type { StoredRecord, Version } from '../../../../src/host/stored-record';
import type {
  StoreCompletedEvent,
  StoreInvokedEvent,
  Outcome,
} from '../../../../src/hash-table/messages/store-events';
import type {
  Operation,
  OperationName,
  OperationOptions,
  Reason,
  ReplicaReply,
  ReplicaRequest,
} from '../../../../src/hash-table/messages/store-messages';
import { fireTimer } from '../../../../src/host/timer';
import { type CoordinatorSetting, coordinatorOn } from '../../support/coordinators';
import { placedVersion } from '../../support/placed-ring';
import { FakeHost, type Timer } from '../../../host/support/fake-host';
import { scaledTrials } from '../../../support/trials';

const OPTIONS: CoordinatorOptions = {
  replicas: 3,
  readQuorum: 2,
  writeQuorum: 2,
  operationTimeoutTicks: 20,
};
const REPLICAS = [11, 12, 13] as const;
const NON_REPLICA = 14;

/** A ring on which the first three addresses are the replicas of 'abcde', at 305. */
function ringOf(...addresses: readonly number[]): RingVersion {
  const owners = addresses.map((address, i) => ({ address, incarnation: 0, position: 305 + i }));
  return placedVersion(1, owners);
}

const FOUR = ringOf(...REPLICAS, NON_REPLICA);

function operationOf(operation: OperationName, request = 1): Operation {
  const value = operation === 'read' || operation === 'delete' ? '' : 'new value';
  return { kind: 'operation', client: 7, request, operation, key: 'abcde', value };
}

function recordOf(timestamp: number, deleted = false): StoredRecord {
  const version = { timestamp, storageId: 1, counter: 1 };
  return { version, deleted, value: deleted ? '' : `value of ${timestamp}` };
}

function replyOf(ok: boolean, found?: StoredRecord, request = 1): ReplicaReply {
  const list = found === undefined ? [] : [found];
  const reason = ok ? '' : 'no such key';
  return { kind: 'replicaReply', client: 7, request, ok, reason, found: list };
}

/** The reply to a write that was applied with the given timestamp. */
function madeAt(timestamp: number): ReplicaReply {
  return replyOf(true, { ...recordOf(timestamp), value: '' });
}

function coordinate(ring: RingVersion = FOUR) {
  const host = new FakeHost(1);
  const coordinator = coordinatorOn(host, OPTIONS, () => ring);
  const completed = () => host.recorded<StoreCompletedEvent>('completed');
  return { host, coordinator, completed };
}

/** All distinct permutations of a list that may contain duplicates. */
function orders<T>(things: readonly T[]): T[][] {
  if (things.length === 0) return [[]];
  return [...new Set(things)].flatMap((first) => {
    const at = things.indexOf(first);
    const rest = things.filter((_, i) => i !== at);
    return orders(rest).map((order) => [first, ...order]);
  });
}

/** The possible replies of a replica to a write and to a read. */
const WRITE_ANSWERS = { ok: replyOf(true), refuse: replyOf(false) };
const READ_ANSWERS = {
  absent: replyOf(false),
  'old tombstone': replyOf(false, recordOf(1, true)),
  'old version': replyOf(true, recordOf(2)),
  'new version': replyOf(true, recordOf(3)),
  tombstone: replyOf(false, recordOf(4, true)),
};

type Answers = readonly (ReplicaReply | undefined)[];

/**
 * Combinations of three replies: all of them in coordinator.integration.ts, and a sample otherwise.
 * `undefined` is a replica that never replies.
 */
function choices(of: Readonly<Record<string, ReplicaReply>>): Answers[] {
  const each = [undefined, ...Object.values(of)];
  const all = each.flatMap((a) => each.flatMap((b) => each.map((c) => [a, b, c])));
  // The stride is coprime to both counts, 27 and 216, so no combination repeats.
  return Array.from({ length: scaledTrials(all.length) }, (_, i) => all[(i * 7) % all.length]!);
}

type Step = 0 | 1 | 2 | 'deadline';

/** Caches every order of the deadline and two copies of each reply, by the replicas that reply. */
const SEQUENCES = new Map<string, readonly Step[][]>();

function sequencesOf(answers: Answers): readonly Step[][] {
  const answering = ([0, 1, 2] as const).filter((replica) => answers[replica] !== undefined);
  const known = SEQUENCES.get(answering.join());
  const all = known ?? orders<Step>([...answering, ...answering, 'deadline']);
  SEQUENCES.set(answering.join(), all);
  return all;
}

interface Ending {
  readonly outcome: Outcome;
  readonly value: string;
  /** The index of the step that completes the operation. */
  readonly at: number;
}

/** The reference model, which considers the first reply of each replica in order. */
function expected(operation: OperationName, answers: Answers, sequence: readonly Step[]): Ending {
  const first = new Map<Step, ReplicaReply>();
  for (const [at, step] of sequence.entries()) {
    const answer = step === 'deadline' ? undefined : answers[step];
    if (answer !== undefined) first.set(step, answer);
    const replies = [...first.values()];
    if (operation === 'read') {
      const records = replies.flatMap(({ found }) => found);
      const [latest] = records.sort((a, b) => b.version.timestamp - a.version.timestamp);
      const value = latest?.value ?? '';
      if (replies.length === 2) {
        return { outcome: latest?.deleted === false ? 'ok' : 'fail', value, at };
      }
      if (step === 'deadline') return { outcome: 'unknown', value, at };
    } else {
      const { value } = operationOf(operation);
      const acknowledged = replies.filter(({ ok }) => ok).length;
      if (acknowledged === 2) return { outcome: 'ok', value, at };
      if (replies.length === 3) {
        return { outcome: acknowledged === 0 ? 'fail' : 'unknown', value, at };
      }
      if (step === 'deadline') return { outcome: 'unknown', value, at };
    }
  }
  throw new Error('the deadline ends every operation');
}

/** Runs one interleaving and returns a description of the problem, or '' if there is none. */
function problemOf(operation: OperationName, answers: Answers, sequence: readonly Step[]): string {
  const { host, coordinator, completed } = coordinate();
  coordinator.onOperation(operationOf(operation));
  const ending = expected(operation, answers, sequence);
  const [timer] = host.timers as [Timer];
  for (const [at, step] of sequence.entries()) {
    // A node that was not contacted keeps sending acknowledgments.
    coordinator.onReply(NON_REPLICA, replyOf(true, recordOf(9)));
    if (step === 'deadline') fireTimer(timer.kind, timer.data);
    else if (answers[step] !== undefined) coordinator.onReply(REPLICAS[step], answers[step]);
    const ended = completed().length;
    if (ended !== (at < ending.at ? 0 : 1)) return `${ended} completions after step ${at}`;
  }
  const { outcome, value } = completed()[0]!;
  if (outcome !== ending.outcome) return `${outcome} instead of ${ending.outcome}`;
  if (value !== ending.value) return `'${value}' instead of '${ending.value}'`;
  if (host.timers.length > 0) return 'the deadline is still set';
  return JSON.stringify(coordinator.inspect()) === '[]' ? '' : 'the operation is still tracked';
}

describe('a coordinator, under every interleaving, duplicate and loss of three replies', () => {
  test.each(['create', 'read', 'update', 'delete', 'put'] as const)(
    'completes each %s as the reference model does',
    (name) => {
      const flaws: unknown[] = [];
      for (const answers of choices(name === 'read' ? READ_ANSWERS : WRITE_ANSWERS)) {
        for (const sequence of sequencesOf(answers)) {
          const flaw = problemOf(name, answers, sequence);
          if (flaw !== '') flaws.push({ flaw, answers, sequence });
        }
      }
      expect(flaws.slice(0, 3)).toEqual([]);
    },
  );

  test('there are 630 interleavings if all three replicas reply', () => {
    const { ok } = WRITE_ANSWERS;
    expect(sequencesOf([ok, ok, ok])).toHaveLength(630);
  });
});

describe('a coordinator', () => {
  const requestsOf = (host: FakeHost) =>
    host.take().map(({ to, message }) => ({ to, message: message as ReplicaRequest }));

  test('sends the same message to the three replicas of the key', () => {
    const { host, coordinator } = coordinate();
    host.now = 42;
    coordinator.onOperation(operationOf('update'));
    const sent = requestsOf(host);
    expect(sent.map(({ to }) => to)).toEqual([...REPLICAS]);
    expect(new Set(sent.map(({ message }) => message)).size).toBe(1);
    expect(sent[0]!.message).toMatchObject({ ...operationOf('update'), kind: 'replicaRequest' });
  });

  test('builds versions from the wall clock, its storage id and a unique counter', () => {
    const { host, coordinator } = coordinate();
    const versions = new Set<string>();
    host.wallAhead = 1000;
    for (let request = 1; request <= 50; request++) {
      coordinator.onOperation(operationOf('create', request));
    }
    host.restart();
    const again = coordinatorOn(host, OPTIONS, () => FOUR);
    const first = requestsOf(host).map(({ message }) => message.version);
    for (let request = 51; request <= 100; request++) {
      again.onOperation(operationOf('create', request));
    }
    const second = requestsOf(host).map(({ message }) => message.version);
    for (const version of [...first, ...second]) versions.add(JSON.stringify(version));
    const counters = [...first, ...second].map(({ counter }: Version) => counter);
    expect(counters.every((counter) => Number.isSafeInteger(counter))).toBe(true);
    expect(new Set(counters).size).toBe(versions.size);
    expect(second.every(({ timestamp }) => timestamp === 1000)).toBe(true);
  });

  test('uses counters above those of the previous boot', () => {
    const { host, coordinator } = coordinate();
    coordinator.onOperation(operationOf('create', 1));
    const [before] = requestsOf(host);
    host.restart();
    coordinatorOn(host, OPTIONS, () => FOUR).onOperation(operationOf('create', 2));
    const [after] = requestsOf(host);
    expect(after!.message.version.counter).toBeGreaterThan(before!.message.version.counter);
  });

  test('records an event when it accepts an operation', () => {
    const { host, coordinator } = coordinate();
    coordinator.onOperation(operationOf('delete'));
    expect(host.recorded<StoreInvokedEvent>('invoked')).toEqual([
      { ...operationOf('delete'), kind: 'invoked' },
    ]);
  });

  test('ignores a retry while the operation is in progress', () => {
    const { host, coordinator } = coordinate();
    coordinator.onOperation(operationOf('update'));
    host.take();
    coordinator.onOperation(operationOf('update'));
    expect(host.take()).toEqual([]);
    expect(host.timers).toHaveLength(1);
    expect(host.recorded('invoked')).toHaveLength(1);
  });

  test('contacts the replicas again if a client retries after completion', () => {
    const { host, coordinator, completed } = coordinate();
    for (let round = 0; round < 2; round++) {
      coordinator.onOperation(operationOf('update'));
      for (const replica of REPLICAS) coordinator.onReply(replica, replyOf(true));
    }
    expect(host.take()).toHaveLength(6);
    expect(completed().map(({ outcome }) => outcome)).toEqual(['ok', 'ok']);
  });

  test.each<[string, OperationName, readonly ReplicaReply[], number | undefined]>([
    [
      'of the newest value read',
      'read',
      [replyOf(true, recordOf(2)), replyOf(true, recordOf(3))],
      3,
    ],
    ['of a tombstone', 'read', [replyOf(true, recordOf(2)), replyOf(false, recordOf(4, true))], 4],
    ['NO_VERSION for a missing key', 'read', [replyOf(false), replyOf(false)], undefined],
    ['that was written', 'update', [madeAt(5), madeAt(5)], 5],
    // One replica replies from its cache with the version of an earlier attempt.
    ['that all acknowledging replicas have', 'update', [madeAt(5), madeAt(2)], 2],
    ['that all acknowledging replicas have', 'delete', [madeAt(2), madeAt(5)], 2],
    [
      'NO_VERSION if all replicas reject the write',
      'update',
      [replyOf(false), replyOf(false), replyOf(false)],
      undefined,
    ],
    [
      'of the only replica that applied the write',
      'update',
      [replyOf(false), madeAt(5), replyOf(false)],
      5,
    ],
  ])('reports the version %s', (_, operation, replies, timestamp) => {
    const { coordinator, completed } = coordinate();
    coordinator.onOperation(operationOf(operation));
    for (const [i, reply] of replies.entries()) coordinator.onReply(REPLICAS[i]!, reply);
    const version = timestamp === undefined ? NO_VERSION : recordOf(timestamp).version;
    expect(completed().map((end) => end.version)).toEqual([version]);
  });

  test.each<[Reason, OperationName, readonly Reason[]]>([
    ['', 'create', ['', '']],
    ['exists', 'create', ['exists', 'exists', 'exists']],
    ['exists', 'create', ['exists', 'full', 'exists']],
    ['full', 'create', ['exists', 'full', 'full']],
    ['full', 'update', ['full', 'full', 'full']],
    ['no such key', 'update', ['full', 'no such key', 'no such key']],
    ['no such key', 'read', ['no such key', 'no such key']],
    ['exists', 'create', ['exists', '', 'exists']],
    ['no quorum', 'create', ['exists', '']],
    ['no quorum', 'update', ['', 'full', 'full']],
    ['no quorum', 'update', ['full', 'full']],
    ['no quorum', 'read', ['no such key']],
  ])('reports reason %j for a %s if the replicas reply %j', (reason, operation, said) => {
    const { host, coordinator, completed } = coordinate();
    coordinator.onOperation(operationOf(operation));
    for (const [i, each] of said.entries()) {
      coordinator.onReply(REPLICAS[i]!, { ...replyOf(each === ''), reason: each });
    }
    for (const { kind, data } of [...host.timers]) fireTimer(kind, data);
    expect(completed().map((end) => end.reason)).toEqual([reason]);
  });

  test('never resends a request by itself', () => {
    const { host, coordinator } = coordinate();
    coordinator.onOperation(operationOf('read'));
    host.take();
    coordinator.onReply(11, replyOf(true, recordOf(1)));
    const [timer] = host.timers as [Timer];
    fireTimer(timer.kind, timer.data);
    expect(host.take()).toEqual([]);
  });

  test('does not resend a write when a replica disconnects', () => {
    const { host, coordinator } = coordinate();
    coordinator.onOperation(operationOf('put'));
    expect(host.take()).toHaveLength(REPLICAS.length);
    coordinator.onConnectionChanged(11, false);
    expect(host.take()).toEqual([]);
  });

  test('sets the deadline to the operation timeout', () => {
    const { host, coordinator } = coordinate();
    host.now = 100;
    coordinator.onOperation(operationOf('read'));
    expect(host.timers.map(({ due }) => due)).toEqual([120]);
  });

  test('tracks concurrent operations separately', () => {
    const { host, coordinator, completed } = coordinate();
    const requests = [1, 2, 3, 4, 5];
    for (const request of requests) coordinator.onOperation(operationOf('update', request));
    const [, , third] = host.timers;
    fireTimer(third!.kind, third!.data);
    for (const replica of REPLICAS) {
      for (const request of [5, 4, 2, 1]) {
        coordinator.onReply(replica, replyOf(request !== 4, undefined, request));
      }
    }
    expect(completed().map(({ request, outcome }) => [request, outcome])).toEqual([
      [3, 'unknown'],
      [5, 'ok'],
      [2, 'ok'],
      [1, 'ok'],
      [4, 'fail'],
    ]);
    expect(coordinator.inspect()).toEqual([]);
  });

  test('distinguishes equal request numbers from different clients', () => {
    const { coordinator, completed } = coordinate();
    coordinator.onOperation(operationOf('update'));
    coordinator.onOperation({ ...operationOf('update'), client: 8 });
    coordinator.onReply(11, { ...replyOf(true), client: 8 });
    coordinator.onReply(12, { ...replyOf(true), client: 8 });
    expect(completed().map(({ client }) => client)).toEqual([8]);
  });

  test('fails immediately, without sending, if the ring is too small for a quorum', () => {
    for (const ring of [ringOf(), ringOf(11)]) {
      const { host, coordinator, completed } = coordinate(ring);
      coordinator.onOperation(operationOf('create'));
      expect(host.take()).toEqual([]);
      expect(host.timers).toEqual([]);
      expect(completed()).toMatchObject([{ outcome: 'fail', reason: 'no quorum' }]);
      expect(coordinator.inspect()).toEqual([]);
    }
  });

  test('uses two replicas if the ring has only two owners', () => {
    const { coordinator, completed } = coordinate(ringOf(11, 12));
    coordinator.onOperation(operationOf('create'));
    coordinator.onReply(11, replyOf(true));
    coordinator.onReply(12, replyOf(false));
    expect(completed().map(({ outcome }) => outcome)).toEqual(['unknown']);
  });

  test('uses the ring version from the start of the operation', () => {
    const host = new FakeHost(1);
    let ring = FOUR;
    const coordinator = coordinatorOn(host, OPTIONS, () => ring);
    coordinator.onOperation(operationOf('update'));
    ring = ringOf(NON_REPLICA, 11, 12);
    coordinator.onReply(NON_REPLICA, replyOf(true));
    coordinator.onReply(12, replyOf(true));
    expect(host.recorded('completed')).toEqual([]);
    coordinator.onReply(13, replyOf(true));
    expect(host.recorded('completed')).toHaveLength(1);
  });

  test('ignores unknown deadlines', () => {
    const { host, coordinator } = coordinate();
    coordinator.onOperation(operationOf('read'));
    const [timer] = host.timers as [Timer];
    fireTimer(timer.kind, 999);
    expect(host.recorded('completed')).toEqual([]);
  });
});

describe('operation options', () => {
  const requestsOf = (host: FakeHost) =>
    host.take().map(({ message }) => message as ReplicaRequest);
  const optionsOf = (more: Partial<OperationOptions>): { options: OperationOptions } => ({
    options: { quorum: 0, ttlTicks: 0, seen: 0, version: NO_VERSION, ...more },
  });
  const setUp = (setting: CoordinatorSetting = {}, more: Partial<CoordinatorOptions> = {}) => {
    const host = new FakeHost(1);
    const coordinator = coordinatorOn(host, { ...OPTIONS, ...more }, () => FOUR, setting);
    const completed = () => host.recorded<StoreCompletedEvent>('completed');
    return { host, coordinator, completed };
  };

  test.each([
    ['read', 1],
    ['read', 3],
    ['put', 1],
    ['put', 3],
  ] as const)('a %s with quorum %i waits for that many replies', (operation, quorum) => {
    const { host, coordinator, completed } = setUp();
    coordinator.onOperation({ ...operationOf(operation), ...optionsOf({ quorum }) });
    for (const [i, replica] of REPLICAS.entries()) {
      expect(completed()).toHaveLength(i < quorum ? 0 : 1);
      coordinator.onReply(replica, replyOf(true, recordOf(1)));
    }
    expect(completed()).toMatchObject([{ outcome: 'ok' }]);
    expect(host.recorded<StoreInvokedEvent>('invoked')).toMatchObject([optionsOf({ quorum })]);
  });

  test('a TTL is counted from the timestamp of the write', () => {
    for (const operation of ['create', 'update', 'put'] as const) {
      const { host, coordinator } = setUp();
      host.wallAhead = 100;
      coordinator.onOperation({ ...operationOf(operation), ...optionsOf({ ttlTicks: 30 }) });
      expect(requestsOf(host)[0]!.options).toEqual({ expiresAt: 130, home: 0, ring: 0 });
    }
    const { host, coordinator } = setUp();
    coordinator.onOperation({ ...operationOf('delete'), ...optionsOf({ ttlTicks: 30 }) });
    expect(requestsOf(host)[0]!.options).toBeUndefined();
  });

  test('a client-assigned version is the same on every coordinator', () => {
    const version: Version = { timestamp: 50, storageId: 7, counter: 3 };
    const versions = [1, 2].map((self) => {
      const host = new FakeHost(self);
      host.wallAhead = 1000 * self;
      const coordinator = coordinatorOn(host, OPTIONS, () => FOUR);
      coordinator.onOperation({ ...operationOf('put'), ...optionsOf({ version, ttlTicks: 9 }) });
      return requestsOf(host).map((request) => [request.version, request.options?.expiresAt]);
    });
    expect(versions.flat()).toEqual(Array(6).fill([version, 59]));
  });

  test('a hybrid clock assigns versions above those that the client or coordinator has seen', () => {
    const stampedBy = (clock: 'wall' | 'hybrid', seen: number, found: number, seenLogical = 1) => {
      const { host, coordinator } = setUp({ clock });
      coordinator.onOperation(operationOf('read', 1));
      coordinator.onReply(11, replyOf(true, recordOf(found)));
      host.take();
      coordinator.onOperation({ ...operationOf('put', 2), ...optionsOf({ seen, seenLogical }) });
      const { timestamp, logical } = requestsOf(host)[0]!.version;
      return [timestamp, logical];
    };
    expect(stampedBy('hybrid', 500, 20)).toEqual([500, 2]);
    expect(stampedBy('hybrid', 500, 20, 7)).toEqual([500, 8]);
    expect(stampedBy('hybrid', 20, 500)).toEqual([500, 1]);
    expect(stampedBy('wall', 500, 500)).toEqual([0, undefined]);
  });

  test.each<[string, readonly (readonly StoredRecord[])[], readonly string[]]>([
    ['nothing', [[], []], []],
    ['one value', [[recordOf(3)], []], ['value of 3']],
    ['the newest of two', [[recordOf(3)], [recordOf(4)]], ['value of 4']],
    ['a tombstone and an older value', [[recordOf(3)], [recordOf(4, true)]], []],
    ['an expired value', [[{ ...recordOf(3), expiresAt: 0 }], []], []],
  ])('a put reports the value it replaced when the replicas had %s', (_, found, replaced) => {
    const { coordinator, completed } = setUp();
    coordinator.onOperation(operationOf('put'));
    for (const [i, before] of found.entries()) {
      coordinator.onReply(REPLICAS[i]!, { ...madeAt(9), replaced: before });
    }
    expect(completed()).toMatchObject([{ outcome: 'ok', replaced }]);
  });

  test.each([
    // A copy from the first attempt reached the replica before the retry, which got a new version.
    ['its own value', { ...madeAt(9), replaced: [recordOf(8)] }],
    ['the same write from before a restart', { ...madeAt(8), replaced: [recordOf(8)] }],
    ['a newer value', { ...madeAt(8), replaced: [recordOf(10)] }],
    ['nothing about it', madeAt(9)],
  ])('a retried put omits the replaced value if a replica reports %s', (_, reply) => {
    const { coordinator, completed } = setUp();
    coordinator.onOperation(operationOf('put'));
    coordinator.onReply(11, { ...madeAt(8), replaced: [recordOf(3)] });
    coordinator.onReply(12, reply);
    expect(completed()).toMatchObject([{ outcome: 'ok' }]);
    expect(completed()[0]!.replaced).toBeUndefined();
  });

  test('a value that expires between two attempts at a put counts as replaced in both', () => {
    for (const wallAhead of [0, 1000]) {
      const { host, coordinator, completed } = setUp();
      host.wallAhead = wallAhead;
      coordinator.onOperation(operationOf('put'));
      const replaced = [{ ...recordOf(3), expiresAt: 100 }];
      for (const from of [11, 12]) coordinator.onReply(from, { ...madeAt(9), replaced });
      expect(completed()).toMatchObject([{ replaced: ['value of 3'] }]);
    }
  });

  test('a put with an unknown outcome reports no replaced value', () => {
    const { host, coordinator, completed } = setUp();
    coordinator.onOperation(operationOf('put'));
    coordinator.onReply(11, { ...madeAt(9), replaced: [recordOf(3)] });
    const [timer] = host.timers as [Timer];
    fireTimer(timer.kind, timer.data);
    expect(completed()[0]!.replaced).toBeUndefined();
  });
});

describe('with the epoch check', () => {
  test('requests carry the checksum of the ring', () => {
    const host = new FakeHost(1);
    const coordinator = coordinatorOn(host, OPTIONS, () => FOUR, { epochCheck: true });
    coordinator.onOperation(operationOf('read'));
    const options = { expiresAt: 0, home: 0, ring: FOUR.checksum };
    expect(host.take().map(({ message }) => message)).toMatchObject(Array(3).fill({ options }));
  });

  test.each<[Outcome, Reason, OperationName, readonly Reason[]]>([
    ['unknown', 'wrong epoch', 'put', ['wrong epoch', 'wrong epoch', 'wrong epoch']],
    ['unknown', 'wrong epoch', 'create', ['exists', 'wrong epoch', 'exists']],
    ['unknown', 'wrong epoch', 'put', ['', 'wrong epoch', 'wrong epoch']],
    ['ok', '', 'put', ['', 'wrong epoch', '']],
    ['ok', '', 'read', ['', 'wrong epoch', '']],
    ['unknown', 'wrong epoch', 'read', ['', 'wrong epoch', 'wrong epoch']],
    ['fail', 'stale', 'put', ['stale', 'stale', 'stale']],
    ['unknown', 'stale', 'put', ['', 'stale', 'stale']],
  ])(
    'reports %s with reason %j for a %s if the replicas reply %j',
    (outcome, reason, operation, said) => {
      const { coordinator, completed } = coordinate();
      coordinator.onOperation(operationOf(operation));
      for (const [i, each] of said.entries()) {
        const found = each === '' ? recordOf(1) : undefined;
        coordinator.onReply(REPLICAS[i]!, { ...replyOf(each === '', found), reason: each });
      }
      expect(completed()).toMatchObject([{ outcome, reason }]);
    },
  );
});

describe('coordinator hints', () => {
  /** Returns the hints stored for a write, given each replica's reply. Undefined is no reply. */
  const hintsOf = (
    operation: OperationName,
    said: readonly (Reason | undefined)[],
    more: { self?: number; down?: readonly number[]; isSloppy?: boolean } = {},
  ) => {
    const host = new FakeHost(more.self ?? 1);
    const kept: string[] = [];
    const coordinator = coordinatorOn(
      host,
      { ...OPTIONS, ...(more.isSloppy === true ? { quorum: 'sloppy' } : {}) },
      () => FOUR,
      {
        isUp: (node) => more.down?.includes(node) !== true,
        hint: (home, key, record) => kept.push(`${key} for ${home}: ${record.value}`),
      },
    );
    coordinator.onOperation(operationOf(operation));
    const asked = host.take().map(({ to }) => to);
    for (const [i, reason] of said.entries()) {
      if (reason === undefined) continue;
      const reply = reason === '' ? madeAt(1) : { ...replyOf(false), reason };
      coordinator.onReply(asked[i]!, reply);
    }
    const before = kept.length;
    for (const { kind, data } of host.timers.splice(0)) fireTimer(kind, data);
    expect(coordinator.inspect()).toEqual([]);
    // A replica counts as unresponsive only after the deadline.
    if (said.includes(undefined)) expect(before).toBe(0);
    return kept;
  };

  test.each<[string, OperationName, readonly (Reason | undefined)[], readonly number[]]>([
    ['no replica if all applied the write', 'put', ['', '', ''], []],
    ['a replica that did not reply', 'put', ['', '', undefined], [13]],
    [
      'replicas that did not reply, even without a quorum',
      'put',
      ['', undefined, undefined],
      [12, 13],
    ],
    ['a replica that lacked the key', 'update', ['', '', 'no such key'], [13]],
    ['a replica with a full disk', 'update', ['', 'full', ''], [12]],
    // The outcome is unknown, so a replica that rejected the write gets no hint.
    [
      'only the unresponsive replica if another rejected the write',
      'create',
      ['', 'exists', undefined],
      [13],
    ],
    ['no replica if all rejected the write', 'create', ['exists', 'exists', 'exists'], []],
    ['no replica if none acknowledged the write', 'create', ['exists', 'exists', undefined], []],
    ['no replica if none replied', 'put', [undefined, undefined, undefined], []],
  ])('are stored for %s', (_, operation, said, homes) => {
    const { value } = operationOf(operation);
    expect(hintsOf(operation, said)).toEqual(homes.map((home) => `abcde for ${home}: ${value}`));
  });

  test('are not stored for reads or for the local node', () => {
    expect(hintsOf('read', ['', undefined, undefined])).toEqual([]);
    expect(hintsOf('put', [undefined, '', ''], { self: 11 })).toEqual([]);
  });

  test('are stored for a replica whose stand-in did not reply either', () => {
    const sloppy = { isSloppy: true, down: [12] };
    expect(hintsOf('put', ['', '', ''], sloppy)).toEqual([]);
    expect(hintsOf('put', ['', undefined, ''], sloppy)).toEqual(['abcde for 12: new value']);
  });
});

describe('a sloppy quorum', () => {
  const sloppy = (countHints: boolean, ...down: number[]) => {
    const host = new FakeHost(1);
    const isUp = (node: number) => !down.includes(node);
    const options = { ...OPTIONS, quorum: 'sloppy' } as const;
    const coordinator = coordinatorOn(host, options, () => FOUR, { isUp, countHints });
    return { host, coordinator, completed: () => host.recorded<StoreCompletedEvent>('completed') };
  };

  test('sends to the next node on the ring in place of a down replica, and names that replica', () => {
    const { host, coordinator } = sloppy(false, 12);
    coordinator.onOperation(operationOf('put'));
    const sent = host.take();
    expect(sent.map(({ to }) => to)).toEqual([11, NON_REPLICA, 13]);
    const requests = sent.map(({ message }) => message as ReplicaRequest);
    expect(requests.map(({ options }) => options?.home)).toEqual([undefined, 12, undefined]);
    for (const { replicas } of requests) {
      expect(replicas.map(({ address }) => address)).toEqual([...REPLICAS]);
    }
  });

  test.each([
    [false, 'unknown'],
    [true, 'ok'],
  ])('with countHints %j the write is %s', (countHints, outcome) => {
    const { host, coordinator, completed } = sloppy(countHints, 12);
    coordinator.onOperation(operationOf('put'));
    coordinator.onReply(11, madeAt(1));
    coordinator.onReply(NON_REPLICA, madeAt(1));
    for (const { kind, data } of [...host.timers]) fireTimer(kind, data);
    expect(completed()).toMatchObject([{ outcome }]);
  });
});

test('replies after the deadline are ignored even if the timer has not fired yet', () => {
  const { host, coordinator, completed } = coordinate();
  coordinator.onOperation(operationOf('put'));
  coordinator.onReply(REPLICAS[0], madeAt(1));
  host.now += OPTIONS.operationTimeoutTicks + 1;
  coordinator.onReply(REPLICAS[1], madeAt(1));
  expect(completed()).toEqual([]);
});

test('the fast path never reports an expiry, even if the clock advances during the read', () => {
  const reasons = [0, 1, 2, 3].map((readings) => {
    const { host, coordinator } = coordinate();
    let reason: Reason | undefined;
    coordinator.fastPath.read(operationOf('read').key, (response) => (reason = response.reason));
    const { client, request } = host.sent[0]!.message as ReplicaRequest;
    const reply = { ...replyOf(true, { ...recordOf(1), expiresAt: 100 }), client, request };
    coordinator.onReply(11, reply);
    // Unlike a simulated clock, a real one advances while an event is being handled.
    let now = 100 - readings;
    host.wallNow = () => now++;
    coordinator.onReply(12, reply);
    return reason;
  });
  expect(new Set(reasons)).toEqual(new Set(['contended', '']));
});
