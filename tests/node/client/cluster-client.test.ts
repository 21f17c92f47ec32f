import {
  type ClientRequestMessage,
  type ClientRingMessage,
  type ClientStep,
  CONGESTION_MARK,
  isCancellation,
  PROCEDURE_MARK,
  stepResult,
  type StepResult,
} from '../../../src/hash-table/messages/client-messages';
import {
  type CallResult,
  type ClientCall,
  ClusterClient,
} from '../../../src/node/client/cluster-client';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import { NO_VERSION } from '../../../src/hash-table/data/record';
import { FakeHost } from '../../host/support/fake-host';
import { procedureChange } from '../../../src/hash-table/data/procedure';
import {
  changeCommand,
  deleteCommand,
  putCommand,
  readCommand,
} from '../../../src/hash-table/requests/command';

const SEED = 'seed:1';
const SPACE = { hash: 'murmur3', tokens: 64, ties: 'address' } as const;
const NODES = [1, 2, 3, 4, 5];
/** The replicas of `KEY`, both in ring order and in the order that client 1 prefers. */
const FIRST = 'n2:1';
const SECOND = 'n4:1';
const THIRD = 'n3:1';
const KEY = Array.from({ length: 999 }, (_, i) => `key${i}`).find(
  (key) => replicasOf(NODES, key).join() === [FIRST, SECOND, THIRD].join(),
)!;
const PUT: ClientCall = putCommand(KEY, 'v');
const READ: ClientCall = readCommand(KEY);
const OK = stepResult('ok');

const prepared = (timestamp: number) =>
  stepResult('ok', '', { version: { ...NO_VERSION, timestamp } });

function tokensOf(nodes: readonly number[]) {
  return ringOf(createTokenSpace(SPACE), nodes);
}

function replicasOf(nodes: readonly number[], key: string): string[] {
  return tokensOf(nodes)
    .preferenceList(key, 3)
    .map(({ address }) => `n${address}:1`);
}

function ringMessage(nodes: readonly number[], epoch = 0, cluster = 7): ClientRingMessage {
  const owners = nodes.map((address) => ({
    address,
    place: address,
    host: `n${address}`,
    port: 1,
  }));
  const { checksum } = tokensOf(nodes);
  return { kind: 'clientRing', cluster, epoch, checksum, ...SPACE, replicas: 3, owners };
}

/** A client that knows a ring of five nodes. The test plays the nodes. */
class Fixture {
  readonly results: CallResult[] = [];
  readonly steps: { readonly node: string; readonly step: ClientStep }[] = [];
  readonly ringRequests: string[] = [];
  readonly client: ClusterClient;
  private readonly clock = new FakeHost(1);
  private requests = 0;

  constructor(knowsRing = true, id = 1, seeds = [SEED]) {
    const { clock } = this;
    const send = (node: string, step: ClientRequestMessage) => {
      if (step.kind === 'clientRingRequest') this.ringRequests.push(node);
      else this.steps.push({ node, step: step as ClientStep });
    };
    this.client = new ClusterClient(
      {
        monotonicNow: () => clock.now,
        wallNow: () => clock.now,
        setTimer: clock.setTimer.bind(clock),
        cancel: clock.cancel.bind(clock),
        seeds: () => seeds,
        send,
        nextRequest: () => ++this.requests,
        onRing: () => undefined,
      },
      id,
    );
    this.client.start();
    if (knowsRing) this.client.onMessage(this.ringRequests.pop()!, ringMessage(NODES));
  }

  get nodes(): string[] {
    return this.steps.map(({ node }) => node);
  }

  submit(call: ClientCall, timeout = 10_000): this {
    this.client.submit(++this.requests, call, timeout, (result) => this.results.push(result));
    return this;
  }

  /** Answers an attempt, by default the latest. */
  answer(result: StepResult, attempt = -1, epoch = 0): this {
    const { node, step } = this.steps.at(attempt)!;
    this.client.onMessage(node, {
      kind: 'clientReply',
      request: step.request,
      step: step.kind,
      epoch,
      ...result,
    });
    return this;
  }

  disconnect(): this {
    this.client.onDisconnected(this.nodes.at(-1)!);
    return this.wait(10);
  }

  wait(ticks: number): this {
    for (const end = this.clock.now + ticks; this.clock.now < end;) {
      this.clock.now++;
      for (const { kind, data } of this.clock.dueTimers('store')) this.client.onTimer(kind, data);
    }
    return this;
  }
}

const KEYS = Array.from({ length: 40 }, (_, i) => `key${i}`);
const PRIMARIES = KEYS.map((key) => replicasOf(NODES, key)[0]);

test('sends each commit to the primary replica of its key', () => {
  const a = new Fixture();
  for (const key of KEYS) a.submit(deleteCommand(key)).answer(prepared(5));
  expect(a.nodes.filter((_, i) => i % 2 === 1)).toEqual(PRIMARIES);
  expect(new Set(PRIMARIES).size).toBe(5);
});

test('sends reads to few replicas, and spreads them if many are in progress', () => {
  const a = new Fixture();
  for (const key of Array<string[]>(5).fill(KEYS).flat()) a.submit(readCommand(key));
  for (const [i, key] of KEYS.entries()) expect(replicasOf(NODES, key)).toContain(a.nodes[i]);
  expect(new Set(a.nodes.slice(0, KEYS.length))).toEqual(new Set([FIRST, SECOND, THIRD]));
  expect(a.nodes.slice(-KEYS.length)).toEqual(PRIMARIES);
});

test('fails over to the other replicas and then to a seed, and avoids the failed nodes later', () => {
  const a = new Fixture()
    .submit(READ)
    .disconnect()
    .wait(2_010)
    .answer(stepResult('failed', 'no quorum'));
  a.wait(10).answer(OK).submit(READ);
  expect(a.nodes).toEqual([FIRST, SECOND, THIRD, SEED, SEED]);
  expect(a.results).toMatchObject([{ outcome: 'ok' }]);
});

describe('after a failure, 600 clients spread evenly', () => {
  /** Returns the largest share of the calls that one node receives. */
  function largestShare(failed: readonly string[], calls: ClientCall[], seeds?: string[]): number {
    const nodes = Array.from({ length: 600 }, (_, i) => {
      const a = new Fixture(true, 1 + 5 * i, seeds);
      for (const node of failed) a.client.onDisconnected(node);
      a.submit(calls[i % calls.length]!);
      return a.nodes[0];
    });
    const counts = nodes.map((node) => nodes.filter((each) => each === node).length);
    return Math.max(...counts) / nodes.length;
  }

  test('over the other nodes, if they all preferred the failed one', () => {
    const reads = KEYS.map((key) => readCommand(key));
    expect(largestShare([FIRST], reads)).toBeLessThan(0.35);
  });

  test('over the seeds, if no replica responds', () => {
    const seeds = ['a:1', 'b:1', 'c:1'];
    expect(largestShare([FIRST, SECOND, THIRD], [READ], seeds)).toBeLessThan(0.4);
  });
});

test('repeats a commit with the same id and version, and ignores a second version', () => {
  const a = new Fixture().submit(PUT).wait(1_010).answer(prepared(5)).answer(prepared(9), 0);
  a.disconnect().answer(OK);
  const [commit, retry, ...more] = a.steps.slice(2);
  expect(commit).toMatchObject({ node: SECOND, step: { value: 'v', version: { timestamp: 5 } } });
  expect(retry).toEqual({ node: THIRD, step: { ...commit!.step, isRetry: true } });
  expect(more).toEqual([]);
  expect(a.results).toMatchObject([{ outcome: 'ok' }]);
});

test('accepts the late reply to an attempt that has timed out', () => {
  const a = new Fixture().submit(READ).wait(1_010).answer(OK, 0).answer(OK);
  expect(a.results).toMatchObject([{ outcome: 'ok' }]);
});

test('a late rejection of the first commit as stale does not end its retry', () => {
  const a = new Fixture().submit(PUT).answer(prepared(5)).wait(1_010);
  a.answer(stepResult('failed', 'stale'), 1).answer(OK);
  expect(a.results).toMatchObject([{ outcome: 'ok' }]);
});

test('a delete reports what its prepare step found, however often it is committed', () => {
  const a = new Fixture().submit(deleteCommand(KEY)).answer(prepared(5)).disconnect().answer(OK);
  a.submit(deleteCommand(KEY)).answer(stepResult('missing'));
  expect(a.results).toMatchObject([{ existed: true }, { outcome: 'ok', existed: false }]);
  expect(a.steps.map(({ step }) => step.kind.slice(6))).toEqual([
    'Prepare',
    'Commit',
    'Commit',
    'Prepare',
  ]);
});

test('a write that times out has an unknown outcome only if it was committed', () => {
  const a = new Fixture().submit(PUT, 500).answer(stepResult('failed', 'no quorum'));
  a.submit(PUT, 500).answer(prepared(5)).wait(500);
  expect(a.results).toMatchObject([
    { outcome: 'fail', reason: 'no quorum', isAbandoned: true },
    { outcome: 'unknown', isAbandoned: true },
  ]);
  const sent = a.steps.length;
  expect(a.wait(3_000).steps).toHaveLength(sent);
});

test('a write that full replicas reject fails, unless an earlier attempt may have been applied', () => {
  const full = stepResult('failed', 'out of memory');
  const a = new Fixture().submit(PUT).answer(prepared(5)).answer(full);
  a.submit(PUT).answer(prepared(6)).disconnect().answer(full);
  expect(a.results).toMatchObject([
    { outcome: 'fail', reason: 'out of memory' },
    { outcome: 'unknown', reason: 'out of memory' },
  ]);
});

test('asks once for the ring when replies carry a newer epoch, and routes by the new ring', () => {
  const a = new Fixture().submit(READ).answer(OK, -1, 2).submit(READ).answer(OK, -1, 2);
  expect(a.ringRequests).toEqual([FIRST]);
  a.client.onMessage(FIRST, ringMessage([6, 7, 8], 2));
  expect(a.submit(READ).nodes.at(-1)).toBe('n7:1');
});

test('an idle client refreshes the ring from each node in turn', () => {
  const { ringRequests } = new Fixture().wait(30_000);
  expect(ringRequests.sort()).toEqual([...NODES.map((node) => `n${node}:1`), SEED]);
});

test('avoids a silent node until it answers a probe', () => {
  const a = new Fixture().submit(READ).disconnect().answer(OK).wait(12_000).submit(READ).answer(OK);
  expect(a.ringRequests.filter((node) => node === FIRST).length).toBeGreaterThan(10);
  a.client.onMessage(FIRST, ringMessage(NODES));
  expect(a.wait(10_000).submit(READ).nodes).toEqual([FIRST, SECOND, SECOND, FIRST]);
});

test('keeps its ring and fails over if a node belongs to another cluster', () => {
  const a = new Fixture().submit(READ);
  a.client.onMessage(FIRST, ringMessage([6], 9, 8));
  expect(a.wait(10).steps).toMatchObject([{ node: FIRST }, { node: SECOND, step: { cluster: 7 } }]);
});

test('a call that began before the ring was known is retried only in that cluster', () => {
  const a = new Fixture(false).submit(READ);
  a.client.onMessage(SEED, ringMessage(NODES));
  expect(a.disconnect().steps.map(({ step }) => step.cluster)).toEqual([0, 7]);
});

describe('if nodes belong to another cluster', () => {
  const ALL = ['n1:1', 'n5:1', SEED, THIRD, SECOND, FIRST];
  const OTHER = ringMessage(NODES, 0, 8);

  test.each([
    ['all nodes', ALL, [], ['wrong cluster']],
    ['most owners, and the rest are down', ALL.slice(3), ALL, ['wrong cluster']],
    ['a minority, and the rest are down', ALL.slice(4), ALL, []],
    ['all but one owner', ALL.slice(1), [], []],
    ['all but the seed', ALL.filter((node) => node !== SEED), [], []],
  ])('%s', (_, foreign, down, reasons) => {
    const a = new Fixture();
    for (const node of down) a.client.onDisconnected(node);
    a.submit(PUT);
    for (const node of foreign) a.client.onMessage(node, OTHER);
    expect(a.results).toMatchObject(reasons.map((reason) => ({ outcome: 'fail', reason })));
  });

  test('a commit that was sent has an unknown outcome', () => {
    const a = new Fixture().submit(PUT).answer(prepared(1));
    for (const node of ALL) a.client.onMessage(node, OTHER);
    expect(a.results).toMatchObject([{ outcome: 'unknown', reason: 'wrong cluster' }]);
  });

  test('calls wait for the original cluster once the other one has stopped', () => {
    const a = new Fixture();
    for (const node of ALL) a.client.onMessage(node, OTHER);
    for (const node of ALL) a.client.onDisconnected(node);
    expect(a.submit(READ).disconnect().answer(OK).results).toMatchObject([{ outcome: 'ok' }]);
  });
});

test.each([
  ['calls', READ, 192],
  ['bytes', putCommand(KEY, 'v'.repeat(1024 * 1024)), 4],
])('limits the %s in progress, and starts queued calls in order', (_, call, limit) => {
  const a = new Fixture();
  for (let i = 0; i < limit + 3; i++) a.submit(call);
  expect(a.steps).toHaveLength(limit);
  a.client.abandon([limit + 1]);
  a.client.abandon([1]);
  expect(a.steps.slice(limit)).toMatchObject([{ step: { request: limit + 2 } }]);
  a.client.abandon();
  expect(a.steps).toHaveLength(limit + 1);
  expect(a.results).toHaveLength(limit + 3);
});

test('calls for the keys of a dead node do not hold up other keys', () => {
  const a = new Fixture();
  for (let i = 0; i < 1_000; i++) a.submit(READ);
  const key = KEYS[PRIMARIES.findIndex((primary) => primary !== FIRST)]!;
  expect(a.submit(readCommand(key)).steps.at(-1)!.step).toMatchObject({ key });
});

test('a shed call fails without effect', () => {
  const a = new Fixture();
  for (let i = 0; i < 400; i++) a.submit(READ);
  a.wait(500).submit(PUT, 2_000).wait(1);
  expect(a.results).toMatchObject([{ outcome: 'fail', reason: 'overloaded' }]);
});

test('an abandoned write is withdrawn from every node that has received it', () => {
  const a = new Fixture().submit(PUT, 1_500).answer(prepared(1)).wait(1_500);
  const withdrawn = a.steps.filter(
    ({ step }) => step.kind === 'clientPrepare' && isCancellation(step),
  );
  expect(withdrawn.map(({ node }) => node)).toEqual([FIRST, SECOND]);
});

test('slow commits lengthen the wait before a failover', () => {
  const a = new Fixture();
  const attemptsOfPut = () => {
    const commit = a.submit(PUT).answer(prepared(1)).steps.length - 1;
    return a.wait(1_200).answer(OK, commit).steps.length - commit;
  };
  expect(Array.from({ length: 8 }, attemptsOfPut)).toEqual([2, 2, 2, 2, 2, 2, 1, 1]);
});

test('sends a procedure only after a node has shown that it can decode one', () => {
  const fixture = new Fixture();
  const procedure = changeCommand(KEY, procedureChange('source'));
  fixture.submit(procedure).answer(prepared(1));
  expect(fixture.results).toMatchObject([{ outcome: 'fail', reason: 'upgrade pending' }]);
  fixture.submit(procedure).answer({ ...prepared(2), number: PROCEDURE_MARK });
  expect(fixture.steps.map(({ step }) => step)).toMatchObject([
    { kind: 'clientPrepare', ttlTicks: PROCEDURE_MARK },
    { kind: 'clientPrepare' },
    { kind: 'clientCommit', change: procedure.change },
  ]);
});

test('bypasses one congested node at once, and backs off if the next is congested too', () => {
  const rejection = stepResult('failed', 'no quorum', { value: CONGESTION_MARK });
  const a = new Fixture().submit(READ).answer(rejection).wait(2).answer(rejection);
  expect(a.submit(READ).wait(499).nodes).toEqual([FIRST, SECOND]);
  expect(a.wait(1).nodes).toEqual([FIRST, SECOND, THIRD]);
  expect(a.answer(OK).nodes).toHaveLength(4);
});
