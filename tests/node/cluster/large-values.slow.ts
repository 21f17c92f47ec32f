import { AdmissionControl } from '../../../src/node/cluster/client-service/admission-control';
import {
  commandOperation,
  stepOperation,
} from '../../../src/node/cluster/client-service/client-operations';
import { ConnectionQueue } from '../../../src/node/cluster/client-service/connection-queue';
import { CALL_TIMEOUT_TICKS, ClusterClient } from '../../../src/node/client/cluster-client';
import type {
  ClientRequestMessage,
  NodeReplyMessage,
} from '../../../src/hash-table/messages/client-messages';
import { FakeHost } from '../../host/support/fake-host';
import { changeOf } from '../../../src/hash-table/data/change';
import {
  changeCommand,
  type Command,
  deleteCommand,
  putCommand,
  readCommand,
  type Result,
} from '../../../src/hash-table/requests/command';
import { ProductionCluster } from '../../support/production-cluster';

const NODES = [1, 2, 3, 4, 5];
const LARGE = 'x'.repeat(1_000_000);
const append = (key: string) => changeCommand(key, changeOf({ action: 'append', operand: 'y' }));

/** Five nodes that each send 10 MB/s, with large values of which node 1 is or is not a replica. */
class Fixture {
  readonly cluster = new ProductionCluster({ nodes: 5 }, '1', undefined, { kind: 'memory' }).wait(
    2,
  );
  readonly keys: string[] = [];
  readonly admissions = NODES.map(
    () => new AdmissionControl({ now: () => this.cluster.application.now, timeoutTicks: 5_000 }),
  );

  constructor(isReplica: boolean, count = 100) {
    const { cluster, keys } = this;
    const { guard } = cluster.active(1)!.store.store;
    for (let i = 0; keys.length < count; i++)
      if (guard.replicasOf(`k${i}`).includes(1) === isReplica) keys.push(`k${i}`);
    this.run(
      1,
      keys.map((key) => putCommand(key, LARGE)),
    );
    cluster.inject({ link: { bandwidth: 10_000_000 } });
  }

  /** Sends commands on one connection. Meanwhile, other clients use small values on every node. */
  run(node: number, commands: readonly Command[]) {
    const results = this.send(node, commands);
    const others: Result[][] = [];
    for (let i = 0; results.length < commands.length; i++) {
      others.push(...this.useSmallValues(i));
      this.cluster.wait(0.5);
    }
    this.cluster.wait(6);
    return { results, errors: errorsOf(results), errorsOfOthers: errorsOf(others.flat()) };
  }

  useSmallValues(round: number): Result[][] {
    return NODES.map((node) => this.send(node, [append(`small ${node} ${round}`)]));
  }

  send(node: number, commands: readonly Command[]): Result[] {
    const { application } = this.cluster;
    const active = this.cluster.active(node)!;
    const queue = new ConnectionQueue(this.admissions[node - 1]!);
    const results: Result[] = [];
    application.kernel.at(application.now + 1, 'application', () => {
      for (const command of commands)
        queue.submit(commandOperation(command, active.submit.bind(active)), (result) =>
          results.push(result),
        );
    });
    return results;
  }
}

/** A proxy with one connection to each node, which the node reads only while it has capacity. */
class SimulatedProxy {
  private readonly clock = new FakeHost(1);
  readonly client: ClusterClient;
  private readonly admission = new AdmissionControl({
    now: () => this.clock.now,
    timeoutTicks: CALL_TIMEOUT_TICKS,
    bytesMax: Infinity,
  });
  /** These run in every tick. Each reads from one connection. */
  private readonly readers: (() => void)[] = [];
  private requests = 0;

  constructor(private readonly fixture: Fixture) {
    const { clock } = this;
    const { application } = fixture.cluster;
    const links = new Map(NODES.map((node) => this.connect(node)));
    this.client = new ClusterClient(
      {
        monotonicNow: () => clock.now,
        wallNow: () => application.now,
        setTimer: clock.setTimer.bind(clock),
        cancel: clock.cancel.bind(clock),
        seeds: () => [...links.keys()],
        send: (node, message) => links.get(node)!.push(message),
        nextRequest: () => ++this.requests,
        onRing: () => undefined,
      },
      1,
    );
    const tick = () => {
      clock.now += 5;
      for (const { kind, data } of clock.dueTimers('store')) this.client.onTimer(kind, data);
      for (const read of this.readers) read();
      application.kernel.at(application.now + 5, 'application', tick);
    };
    tick();
    this.client.start();
    fixture.cluster.wait(0.1);
  }

  send(commands: readonly Command[]): Result[] {
    const queue = new ConnectionQueue(this.admission);
    const results: Result[] = [];
    const unread = [...commands];
    const submit = (command: Command, done: (result: Result) => void): undefined => {
      this.client.submit(++this.requests, command, CALL_TIMEOUT_TICKS - command.waitedTicks!, done);
    };
    this.readers.push(() => {
      while (unread.length > 0 && queue.hasCapacity)
        queue.submit(commandOperation(unread.shift()!, submit), (result) => results.push(result));
    });
    return results;
  }

  private connect(node: number): [string, ClientRequestMessage[]] {
    const { clients } = this.fixture.cluster.active(node)!;
    // eslint-disable-next-line @typescript-eslint/dot-notation -- the member is private
    const { host, port } = clients['view'].contactOf(node)!;
    const address = `${host}:${port}`;
    const queue = new ConnectionQueue(this.fixture.admissions[node - 1]!);
    const unread: ClientRequestMessage[] = [];
    const reply = (message: NodeReplyMessage) => {
      this.client.onMessage(address, message);
    };
    this.readers.push(() => {
      while (unread.length > 0 && queue.hasCapacity) {
        const message = unread.shift()!;
        if ('key' in message)
          queue.submit(stepOperation(message, clients.onRequest.bind(clients)), reply);
        else clients.onRequest(message, reply);
      }
    });
    return [address, unread];
  }
}

function errorsOf(results: readonly Result[]): string[] {
  return results.filter(({ outcome }) => outcome !== 'ok').map(({ reason }) => reason);
}

afterEach(() => jest.restoreAllMocks());

describe.each([
  ['a replica', true],
  ['a node that is not a replica', false],
])('a pipeline of small commands on large values, sent to %s,', (_, isReplica) => {
  test.each([
    ['reads', readCommand, LARGE.length],
    ['appends', append, LARGE.length + 1],
    ['deletes', deleteCommand, 0],
  ])('is slowed down and fails nobody: %s', (_, commandOn, length) => {
    const a = new Fixture(isReplica, 128);
    const commands = a.keys.map((key) => commandOn(key));
    expect(a.run(1, commands)).toMatchObject({ errors: [], errorsOfOthers: [] });
    expect(a.cluster.request(2, 'read', a.keys[0]!).replace('no such key', '')).toHaveLength(
      length,
    );
  });
});

test("another client's command on a large value overtakes a pipeline", () => {
  const a = new Fixture(true);
  const pipeline = a.send(1, a.keys.slice(1).map(append));
  const single = a.send(1, [append(a.keys[0]!)]);
  a.cluster.wait(1);
  expect([single, pipeline.length < 20]).toMatchObject([[{ outcome: 'ok' }], true]);
});

test.each([
  ['reads', readCommand],
  ['appends', append],
  ['deletes', deleteCommand],
  ['puts', (key: string) => putCommand(key, LARGE)],
])('pipelines through a proxy are slowed down and fail nobody: %s', (_, commandOn) => {
  const a = new Fixture(true, 256);
  const proxy = new SimulatedProxy(a);
  const pipelines = [a.keys.slice(0, 128), a.keys.slice(128)].map((keys) =>
    proxy.send(keys.map((key) => commandOn(key))),
  );
  const others: Result[][] = [];
  for (let i = 0; pipelines.flat().length < a.keys.length; i++) {
    others.push(...a.useSmallValues(i), proxy.send([append(`proxied ${i}`)]));
    a.cluster.wait(0.5);
  }
  a.cluster.wait(10);
  expect([errorsOf(others.flat()), errorsOf(pipelines.flat())]).toEqual([[], []]);
});

test('a write that keeps its stamp is applied once after its coordinator has deferred it', () => {
  const a = new Fixture(false, 1);
  const [key] = a.keys as [string];
  const stamp = a.cluster.active(1)!.store.context.clock.stamp();
  expect(a.run(1, [{ ...append(key), stamp }]).errors).toEqual([]);
  expect(a.cluster.request(2, 'read', key)).toHaveLength(LARGE.length + 1);
});

test('abandoned promises on large values are closed without failing anybody', () => {
  const a = new Fixture(false);
  const { cluster, keys } = a;
  const { promises } = cluster.active(2)!.store.store;
  // These commands bypass admission, and all of their rounds stop after the prepare.
  cluster.inject({ link: { loss: 1 }, messages: ['keyPromise'], for: 11_000 });
  cluster.await((done) => {
    for (const key of keys) cluster.submit(1, append(key), () => undefined);
    done(undefined);
  });
  cluster.wait(11);
  expect(promises!.size).toBeGreaterThan(50);
  const others = Array.from({ length: 60 }, (_, i) => {
    cluster.wait(1);
    return a.useSmallValues(i);
  });
  cluster.wait(6);
  expect([errorsOf(others.flat(2)), promises!.size]).toEqual([[], 0]);
});

test('a batch of library calls on large values waits in the client', () => {
  const a = new Fixture(true, 128);
  const { client } = new SimulatedProxy(a);
  const results: Result[] = [];
  for (const [i, key] of [...a.keys, 'small'].entries())
    client.submit(i + 1, append(key), key === 'small' ? 1_000 : 60_000, (result) =>
      results.push(result),
    );
  while (results.length <= a.keys.length) a.cluster.wait(1);
  expect([errorsOf(results), a.admissions[0]!.rejections.overloaded]).toEqual([[], 0]);
  expect(a.cluster.request(2, 'read', a.keys[0]!)).toHaveLength(LARGE.length + 1);
});
