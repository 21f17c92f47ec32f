/** A retry gets a definite answer, whatever has happened to its key since the first attempt. */

import type { Address } from '../../../../src/host/base/address';
import { changeOf } from '../../../../src/hash-table/data/change';
import {
  APPLIED,
  changeCommand,
  type Command,
  putCommand,
  readCommand,
  type Result,
} from '../../../../src/hash-table/requests/command';
import { KeyHistories } from '../../../../src/hash-table/requests/linearizable/key-histories';
import {
  type AtomicMessage,
  atomicMessages,
} from '../../../../src/hash-table/requests/linearizable/messages';
import { lineageToSend } from '../../../../src/hash-table/requests/linearizable/receipts';
import { VALUE_BYTES_MAX } from '../../../../src/hash-table/data/record';
import { MemoryBudget } from '../../../../src/hash-table/replica/memory-budget';
import { stampFor } from '../../../../src/hash-table/requests/request-context';
import type { Action } from '../../../../src/scenario/model/fault-plan';
import type { ScenarioSpec } from '../../../../src/scenario/fluent/input-types';
import { ProductionCluster } from '../../../support/production-cluster';
import { put } from '../../../support/retried-writes';

const INCREMENT = changeCommand('k', changeOf({ action: 'increment', operand: '1' }));
const LOCK = changeCommand(
  'k',
  changeOf({ condition: 'absent', action: 'set', operand: 'me', returns: 'token' }),
);

afterEach(() => jest.restoreAllMocks());

function start(options: Partial<ScenarioSpec> = {}) {
  const sim = new ProductionCluster({ nodes: 3, ...options }).wait(3);
  const [first, second, third] = sim.active(1)!.node.replicasOf('k', 3) as [
    Address,
    Address,
    Address,
  ];
  return { sim, first, second, third };
}

function lose(message: string, from: Address, to: Address[], ticks = 50): Action {
  return {
    link: { loss: 1 },
    messages: [message],
    from: { nodes: [from] },
    to: { nodes: to },
    for: ticks,
  };
}

/** Starts commands without waiting for them. The returned list receives their results. */
function begin(sim: ProductionCluster, node: Address, ...commands: Command[]): Result[] {
  const results: Result[] = [];
  sim.await<undefined>((done) => {
    for (const command of commands) sim.submit(node, command, (result) => results.push(result));
    done(undefined);
  });
  return results;
}

/** Returns a function that lists the messages that the nodes have sent since this call. */
function watch(sim: ProductionCluster, ...nodes: Address[]): () => AtomicMessage[] {
  const sends = nodes.map((node) => jest.spyOn(sim.active(node)!.host, 'send'));
  return () => sends.flatMap(({ mock }) => mock.calls.map(([, each]) => each as AtomicMessage));
}

describe('an increment whose response was lost', () => {
  function withLostResponse() {
    const cluster = start();
    const { sim, first, third } = cluster;
    const results = begin(sim.inject(lose('keyResponse', first, [third])), third, INCREMENT);
    sim.wait(0.1);
    return { ...cluster, results };
  }

  test('gets its result after a put', () => {
    const { sim, first, third, results } = withLostResponse();
    sim.request(first, 'put', 'k', '10');
    expect(sim.wait(2).request(third, 'read', 'k')).toBe('10');
    expect(results).toMatchObject([{ outcome: 'ok', number: '1' }]);
  });

  test('gets its result after 1,000 other increments and the crash of its coordinator', () => {
    const { sim, first, third, results } = withLostResponse();
    for (let i = 0; i < 10; i++) {
      begin(sim, first, ...Array<Command>(100).fill(INCREMENT));
      sim.wait(0.02);
    }
    sim.wait(0.1).inject({ crash: { nodes: [first] } });
    expect(sim.wait(2).request(third, 'read', 'k')).toBe('1001');
    expect(results).toMatchObject([{ outcome: 'ok', number: '1' }]);
  });

  test.each([1, 2, 3])('gets its result although n%i has restarted', (restarted) => {
    const { sim, first, second } = start();
    const command = { ...INCREMENT, stamp: stampFor(sim.active(first)!.store.context, 'k') };
    sim.execute(first, command);
    sim.request(first, 'put', 'k', '10');
    sim.inject({ crash: { nodes: [restarted] }, restartAfter: 10 }).wait(3);
    expect(sim.execute(second, { ...command, isRetry: true })).toMatchObject({
      outcome: 'ok',
      number: '1',
    });
    expect(sim.request(second, 'read', 'k')).toBe('10');
  });

  test('has an unknown outcome, and is not applied again, if all replicas have restarted', () => {
    const { sim, first } = start();
    const command = { ...INCREMENT, stamp: stampFor(sim.active(first)!.store.context, 'k') };
    sim.execute(first, command);
    sim.inject({ crash: { nodes: [1, 2, 3] }, restartAfter: 10 }).wait(3);
    expect(sim.execute(first, { ...command, isRetry: true }).outcome).toBe('unknown');
    expect(sim.request(first, 'read', 'k')).toBe('1');
  });
});

describe('a plain put that is retried', () => {
  test('is not applied again after it was read and overwritten', () => {
    const { sim, first, second, third } = start();
    // A recent write makes the next put go to the primary replica.
    sim.request(first, 'put', 'k', 'recent');
    const results = begin(
      sim.inject(lose('keyResponse', first, [third])),
      third,
      putCommand('k', 'old'),
    );
    expect(sim.wait(0.1).request(second, 'read', 'k')).toBe('old');
    sim.request(first, 'put', 'k', 'new');
    sim.inject({ crash: { nodes: [first] } }).wait(2);
    expect(results).toMatchObject([{ outcome: 'ok' }]);
    expect(sim.request(second, 'read', 'k')).toBe('new');
  });

  test('is applied if no replica stored it, although its stamp is below a completed put', () => {
    const { sim, first, second, third } = start();
    // A recent write makes the next put go to the primary replica.
    sim.request(first, 'put', 'k', 'recent');
    const results = begin(
      sim.inject(lose('keyCommand', third, [first])),
      third,
      putCommand('k', 'late'),
    );
    sim.wait(0.1).request(first, 'put', 'k', 'early');
    expect(sim.wait(2).request(second, 'read', 'k')).toBe('late');
    expect(results).toMatchObject([{ outcome: 'ok' }]);
  });

  test('is applied if one replica stored it, but a round has passed over it', () => {
    const { sim, first, second, third } = start();
    sim.request(first, 'put', 'k', '1');
    sim.inject(
      lose('replicaRequest', first, [first, second]),
      lose('keyPrepare', first, [third], 900),
      // The put's own coordinator must not complete it.
      { ...lose('replicaReply', third, [first]), for: 900 },
    );
    const results = begin(sim, third, putCommand('k', '10'));
    sim
      .wait(0.1)
      .inject(
        { crash: { nodes: [first] }, restartAfter: 10 },
        lose('keyCommand', third, [first, second, third], 1_500),
        lose('keyPrepare', second, [third], 1_500),
        lose('keyPrepare', first, [third], 1_500),
      );
    const { number } = sim.wait(0.3).execute(second, INCREMENT);
    sim.wait(4);
    expect(results).toMatchObject([{ outcome: 'ok' }]);
    // The increment came either before the put or after it.
    expect([
      ['2', '10'],
      ['11', '11'],
    ]).toContainEqual([number, sim.request(second, 'read', 'k')]);
  });

  test('is not read from its coordinator before a quorum has acknowledged it', () => {
    const { sim, first, second, third } = start();
    sim.inject(
      lose('replicaRequest', first, [third], 500),
      lose('replicaReply', second, [first], 500),
    );
    begin(sim, first, putCommand('k', 'v'));
    const send = jest.spyOn(sim.wait(0.1).active(first)!.host, 'send');
    begin(sim, second, {
      ...INCREMENT,
      operation: 'read',
      change: changeOf({ returns: 'previous' }),
    });
    sim.wait(0.1);
    expect(send).toHaveBeenCalledWith(
      second,
      expect.objectContaining({ kind: 'replicaReply', reason: 'contended' }),
    );
  });
});

test('a round sends only its own receipts and those of the round before', () => {
  const { sim, first } = start();
  for (let i = 0; i < 20; i++) sim.execute(first, INCREMENT);
  const messages = watch(sim, 1, 2, 3);
  sim.wait(0.1).execute(first, INCREMENT);
  const sent = messages();
  const accept = sent.find((each) => each.kind === 'keyAccept');
  expect(accept).toMatchObject({
    receipts: { list: [{}] },
    lineage: { chosen: [{ receipts: [{}] }], pending: [] },
  });
  for (const each of sent)
    if (each.kind === 'keyPromise') expect(each.evidence!.lineage).toBeUndefined();
});

test('a round with a restarted replica does not make an earlier command undecidable', () => {
  const { sim, first, second, third } = start();
  const command = { ...INCREMENT, stamp: stampFor(sim.active(second)!.store.context, 'k') };
  sim.request(first, 'put', 'k', '10');
  sim.inject({ crash: { nodes: [first] }, restartAfter: 10 }).wait(3);
  sim.inject({ disk: { nodes: [third] }, slowSyncTicks: 50 }).execute(first, INCREMENT);
  expect(sim.execute(second, { ...command, isRetry: true })).toMatchObject({ number: '12' });
});

test('replicas that have run out of memory since their promise still serve a read of the key', () => {
  const { sim, first, second, third } = start();
  begin(sim.inject(lose('keyAccept', first, [first, second, third])), first, INCREMENT);
  sim.wait(0.02).inject({ crash: { nodes: [first] } });
  jest.spyOn(MemoryBudget.prototype, 'admitsCopy').mockImplementation((growth) => growth <= 0);
  expect(sim.execute(second, readCommand('k'))).toMatchObject({ outcome: 'ok', existed: false });
});

test('a key that full replicas refused to create is readable everywhere once they have room', () => {
  const { sim, first, second, third } = start();
  const refusals = [second, third].map((node) => {
    const { memory } = sim.active(node)!.store.store.replica;
    return jest.spyOn(memory, 'admitsCopy').mockImplementation((growth) => growth <= 0);
  });
  expect(sim.execute(first, INCREMENT).reason).toBe('out of memory');
  expect(sim.execute(first, readCommand('k')).reason).toBe('out of memory');
  for (const each of refusals) each.mockRestore();
  for (const node of [first, second, third])
    expect(sim.execute(node, readCommand('k'))).toMatchObject({ outcome: 'ok', existed: false });
});

test('a duplicate of a confirmed put does not take away its witness', () => {
  const { sim, first } = start();
  const { version } = sim.execute(first, putCommand('k', 'v'));
  const histories = sim.active(first)!.store.store.observer as KeyHistories;
  histories.beginPut('k', version);
  expect(histories.isHidden(version)).toBe(false);
});

describe('the size of a message', () => {
  const FRAME_BYTES = 4 * 1024 * 1024;
  const large = (fill: string) => fill.repeat(VALUE_BYTES_MAX);

  test('fits in a frame if a retry and the latest round both have large results', () => {
    const { sim, first, second, third } = start();
    for (const id of ['a', 'b']) sim.execute(first, put(id, large(id)));
    sim.inject(lose('keyAccept', first, [second], 500)).execute(first, put('c', large('c')));
    sim.inject({ crash: { nodes: [first] } });
    const sent = watch(sim, second, third);
    expect(sim.execute(second, put('b', large('b'))).previous === large('a')).toBe(true);
    const sizes = sent()
      .filter(({ kind }) => kind === 'keyPromise' || kind === 'keyAccept')
      .map((each) => atomicMessages.size(each));
    expect(Math.max(...sizes)).toBeGreaterThan(3 * VALUE_BYTES_MAX);
    expect(Math.max(...sizes)).toBeLessThan(FRAME_BYTES);
  });

  test('fits in a frame after many interrupted rounds of full batches', () => {
    const stamp = { timestamp: 1, logical: 1, storageId: 1, counter: 1 };
    const receipt = (previous: string) => ({
      stamp,
      id: 'i'.repeat(80),
      result: { ...APPLIED, previous },
    });
    const list = Array.from({ length: 1_023 }, () => receipt('p'.repeat(300)));
    const round = { base: stamp, ballot: stamp, receipts: [...list, receipt(large('p'))] };
    const pending = Array<typeof round>(20).fill(round);
    const chosen = [...lineageToSend({ since: stamp, chosen: [], pending }).pending, round];
    const accept: AtomicMessage = {
      kind: 'keyAccept',
      key: 'k',
      ring: 1,
      record: { version: stamp, deleted: false, value: large('v') },
      receipts: { since: stamp, list: round.receipts },
      isIncremental: true,
      lineage: lineageToSend({ since: stamp, chosen, pending }),
    };
    expect(atomicMessages.size(accept)).toBeLessThan(FRAME_BYTES);
  });

  test('does not grow with the number of writes since the first attempt of a retry', () => {
    const { sim, first } = start();
    const command = { ...INCREMENT, stamp: stampFor(sim.active(first)!.store.context, 'k') };
    for (let i = 0; i < 10; i++)
      for (const each of [putCommand('k', '1'), INCREMENT]) sim.execute(first, each);
    const sent = watch(sim, 1, 2, 3);
    expect(sim.execute(first, { ...command, isRetry: true }).number).toBe('3');
    const spans = sent().flatMap((each) =>
      each.kind === 'keyPromise' ? [each.evidence!.spans.length] : [],
    );
    expect(Math.max(...spans)).toBe(1);
  });
});

test('concurrent puts of large values succeed, and their results stay within the memory budget', () => {
  const { sim } = start({ replication: { maxMemory: '30MiB' } });
  const puts = Array.from({ length: 150 }, (_, i) => put(String(i), String(i).padEnd(100_000)));
  const results = [1, 2, 3].map((node) =>
    begin(sim, node, ...puts.slice(50 * node - 50, 50 * node)),
  );
  sim.wait(5);
  expect(results.flat().map(({ outcome }) => outcome)).toEqual(Array<string>(150).fill('ok'));
  const { retryMemory } = sim.active(1)!.store.store.replica;
  expect(retryMemory.bytes).toBeLessThanOrEqual(retryMemory.bytesMax);
});

test('a retry is not applied again after its receipt was evicted', () => {
  const { sim, first, second } = start();
  const command = { ...INCREMENT, stamp: stampFor(sim.active(first)!.store.context, 'k') };
  for (const each of [command, INCREMENT, INCREMENT]) sim.execute(first, each);
  for (const node of [1, 2, 3]) {
    const { observer } = sim.wait(0.1).active(node)!.store.store;
    if (observer instanceof KeyHistories) observer.shrink();
  }
  // The coordinator would answer from its cache of replies.
  sim.inject({ crash: { nodes: [first] } });
  expect(sim.execute(second, { ...command, isRetry: true }).outcome).toBe('unknown');
  expect(sim.request(second, 'read', 'k')).toBe('3');
});

test('a command that is delayed beyond the documented bound has no effect', () => {
  const { sim, first } = start();
  const late = (seconds: number) => {
    const stamp = stampFor(sim.active(first)!.store.context, 'k');
    return sim.wait(seconds).execute(first, { ...INCREMENT, stamp }).outcome;
  };
  expect([late(34), late(36)]).toEqual(['ok', 'fail']);
});

test('with 600 ms fsyncs, an increment takes one round', () => {
  const { sim, third } = start();
  sim.inject({ disk: { nodes: [1, 2, 3] }, slowSyncTicks: 600 });
  const results = begin(sim, third, INCREMENT);
  sim.wait(1.4);
  expect(results).toMatchObject([{ outcome: 'ok', number: '1' }]);
  const sends = jest.spyOn(sim.active(third)!.host, 'send');
  expect(sim.execute(third, INCREMENT).number).toBe('2');
  expect(sends).not.toHaveBeenCalledWith(
    expect.anything(),
    expect.objectContaining({ isRetry: true }),
  );
});

test('a disk that has just become slow delays failover before its first write ends', () => {
  const { sim, third } = start();
  const sends = jest.spyOn(sim.active(third)!.host, 'send');
  sim.inject({ disk: { nodes: [1, 2, 3] }, slowSyncTicks: 1_400 });
  expect(sim.execute(third, INCREMENT).number).toBe('1');
  expect(sends).not.toHaveBeenCalledWith(
    expect.anything(),
    expect.objectContaining({ isRetry: true }),
  );
});

test('with slow disks, three competing coordinators take turns', () => {
  const { sim, first, second, third } = start();
  sim.inject({ disk: { nodes: [1, 2, 3] }, slowSyncTicks: 300 });
  const results = [first, second, third].map((node) => {
    const { coordinator } = sim.active(node)!.store.linearizable!;
    const { context } = sim.active(node)!.store;
    context.roundTime.observe(600);
    const send = jest.spyOn(context.host, 'send');
    sim.wait(0.1).await<undefined>((done) => {
      const { key, change } = INCREMENT;
      const stamp = stampFor(context, key);
      coordinator.onCommand(node, {
        kind: 'keyCommand',
        stamp,
        key,
        type: 'change',
        change,
        id: '',
        isRetry: false,
      });
      done(undefined);
    });
    return send;
  });
  sim.wait(3);
  const responses = results.flatMap(({ mock }) =>
    mock.calls.map(([, each]) => each as AtomicMessage),
  );
  expect(responses.filter(({ kind }) => kind === 'keyResponse')).toMatchObject(
    Array(3).fill({ outcome: 'ok' }),
  );
  expect(responses.filter(({ kind }) => kind === 'keyAccept')).toHaveLength(9);
});

describe('after all clocks were an hour fast', () => {
  const step = (stepTicks: number): Action => ({ clock: { nodes: [1, 2, 3] }, stepTicks });

  test.each([1, 3])('a key works although %i replicas have a promise from that time', (count) => {
    const { sim, first, second, third } = start();
    sim.request(first, 'put', 'k', '1');
    sim.inject(step(3_600_000)).wait(5);
    sim.inject(lose('keyAccept', first, [1, 2, 3], 7_000));
    if (count === 1) sim.inject(lose('keyPrepare', first, [second, third], 7_000));
    begin(sim, first, INCREMENT);
    sim
      .wait(0.1)
      .inject(step(-3_600_000), { crash: { nodes: [first] }, restartAfter: 10 })
      .wait(12);
    expect([1, 2, 3].map((node) => sim.request(node, 'increment', 'k', '1'))).toEqual([
      '2',
      '3',
      '4',
    ]);
  });

  test('a fencing token exceeds those of purged holders, also after restarts', () => {
    const { sim, first } = start({ replication: { tombstoneGrace: '30s' } });
    const before = BigInt(sim.inject(step(3_600_000)).wait(5).execute(first, LOCK).number);
    sim.request(first, 'delete', 'k');
    expect(sim.wait(45).active(first)!.node.recordOf('k')).toBeUndefined();
    sim.inject(step(-3_600_000), { crash: { nodes: [1, 2, 3] }, restartAfter: 10 }).wait(8);
    expect(BigInt(sim.execute(first, LOCK).number)).toBeGreaterThan(before);
  });
});
