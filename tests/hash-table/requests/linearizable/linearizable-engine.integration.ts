import { cluster } from '../../../../src/api/cluster';
import type { Address } from '../../../../src/host/base/address';
import { asBallot } from '../../../../src/hash-table/requests/linearizable/ballot';
import { type Change, changeOf } from '../../../../src/hash-table/data/change';
import type { Accept } from '../../../../src/hash-table/requests/linearizable/messages';
import { Promises } from '../../../../src/hash-table/replica/promises';
import type { ReplicaRequest } from '../../../../src/hash-table/messages/store-messages';
import { versionAt } from '../../../../src/hash-table/data/record';
import type { Version } from '../../../../src/host/stored-record';
import type { Action } from '../../../../src/scenario/model/fault-plan';
import { commandOf, ProductionCluster } from '../../../support/production-cluster';
import {
  changeCommand,
  putCommand,
  type Result,
} from '../../../../src/hash-table/requests/command';

const INCREMENT = changeOf({ action: 'increment', operand: '1' });
const lose = (...messages: string[]): Action => ({ link: { loss: 1 }, messages, for: 400 });

function start(nodes = 3): ProductionCluster {
  return new ProductionCluster({ nodes }).wait(3);
}

function change(sim: ProductionCluster, node: Address, what: Change): Result {
  return sim.await((done) => {
    sim.submit(node, changeCommand('k', what), done);
  });
}

/** Starts an increment without waiting for it. The returned list receives its response. */
function beginIncrement(sim: ProductionCluster, node: Address): Result[] {
  const responses: Result[] = [];
  sim.await<undefined>((done) => {
    sim.submit(node, changeCommand('k', INCREMENT), (r) => responses.push(r));
    done(undefined);
  });
  return responses;
}

const replicasOf = (sim: ProductionCluster) =>
  sim.active(1)!.node.replicasOf('k', 3) as [Address, Address, Address];
const acceptorOf = (sim: ProductionCluster, node: Address) =>
  sim.active(node)!.store.linearizable!.coordinator.acceptor;

test('uncontended puts and reads need no round of consensus', () => {
  const sim = start().inject({ link: { loss: 1 }, messages: ['keyPrepare'] });
  for (const node of [1, 2, 3]) {
    expect(sim.request(node, 'put', 'k', `v${node}`)).toBe(`v${node}`);
    expect(sim.request((node % 3) + 1, 'read', 'k')).toBe(`v${node}`);
  }
});

test('a replica coordinates a put of an idle key, and forwards the next one', () => {
  const sim = start();
  const [first, , third] = replicasOf(sim);
  const send = jest.spyOn(sim.active(third)!.host, 'send');
  const forwarded = () => send.mock.calls.filter(([, { kind }]) => kind === 'keyCommand');
  sim.request(third, 'put', 'k', 'idle');
  expect(forwarded()).toEqual([]);
  sim.request(third, 'put', 'k', 'busy');
  expect(forwarded().map(([to]) => to)).toEqual([first]);
});

test('puts of an idle key that all replicas coordinate at once succeed', () => {
  const sim = start();
  const results = sim.await<Result[]>((done) => {
    const all: Result[] = [];
    for (const node of [1, 2, 3])
      sim.submit(node, putCommand('k', `v${node}`), (result) => {
        if (all.push(result) === 3) done(all);
      });
  });
  expect(results.map(({ outcome }) => outcome)).toEqual(['ok', 'ok', 'ok']);
  const value = sim.request(1, 'read', 'k');
  expect(value).toMatch(/^v[123]$/);
  expect([2, 3].map((node) => sim.request(node, 'read', 'k'))).toEqual([value, value]);
});

test('increments of one key from all nodes are batched, and each gets its own sum', () => {
  const sim = start();
  const responses = sim.await<Result[]>((done) => {
    const all: Result[] = [];
    for (let i = 0; i < 600; i++)
      sim.submit((i % 3) + 1, changeCommand('k', INCREMENT), (response) => {
        if (all.push(response) === 600) done(all);
      });
  });
  const sums = responses.map(({ number }) => Number(number)).sort((a, b) => a - b);
  expect(sums).toEqual(Array.from({ length: 600 }, (_, i) => i + 1));
  expect(new Set(responses.map(({ version }) => version.counter)).size).toBeLessThan(6);
});

test.each([1, 2, 3])('contention causes no errors with skewed clocks and n%i down', (down) => {
  const sim = start(4)
    .inject({ clock: { nodes: [4] }, stepTicks: -2_000 }, { crash: { nodes: [down] } })
    .wait(4);
  const nodes = [1, 2, 3, 4].filter((node) => node !== down);
  const problems = sim.await<string[]>((done) => {
    const found: string[] = [];
    let left = 400;
    const next = (i: number) => {
      const onEnd = ({ reason }: { readonly reason: string }) => {
        if (reason !== '') found.push(reason);
        if (--left === 0) done(found);
        else if (i + 8 < 400) next(i + 8);
      };
      const operation = (['put', 'read', 'put', 'delete', 'put', 'increment', 'put'] as const)[
        i % 7
      ]!;
      sim.submit(nodes[i % 3]!, commandOf(operation, 'k', '1'), onEnd);
    };
    for (let i = 0; i < 8; i++) next(i);
  });
  expect(problems).toEqual([]);
});

test('competing coordinators cause no errors', () => {
  // Each node coordinates its own command once the other replicas have not responded.
  const sim = start().inject({ ...lose('keyCommand'), for: 10_000 });
  const [, second, third] = replicasOf(sim);
  const responses = [beginIncrement(sim, second), beginIncrement(sim, third)];
  // The rounds overlap, because no accept arrives before both have begun.
  sim.inject({ ...lose('keyAccept'), for: 3_000 }).wait(5);
  expect(responses.map(([first]) => first?.number).sort()).toEqual(['1', '2']);
});

test('a stream of puts does not starve a change from a node with a slow clock', () => {
  const sim = start(4);
  const [primary] = replicasOf(sim);
  const spare = [1, 2, 3, 4].find((node) => !replicasOf(sim).includes(node))!;
  sim.inject({ clock: { nodes: [spare] }, stepTicks: -2_000 });
  const responses = sim.await<Result[]>((done) => {
    const all: Result[] = [];
    const put = () => {
      if (all.length > 0) done(all);
      else sim.submit(primary, putCommand('k', '1'), put);
    };
    put();
    sim.submit(spare, changeCommand('k', INCREMENT), (r) => all.push(r));
  });
  expect(responses).toMatchObject([{ outcome: 'ok', number: '2' }]);
});

test('an increment is applied once if its coordinator crashes before it responds', () => {
  const sim = start();
  const [primary, second] = replicasOf(sim);
  const responses = beginIncrement(sim.inject(lose('keyResponse')), second);
  sim
    .wait(0.1)
    .inject({ crash: { nodes: [primary] } })
    .wait(4);
  expect(responses.map(({ number }) => number)).toEqual(['1']);
  expect(sim.request(second, 'read', 'k')).toBe('1');
});

describe('the promise of an abandoned round', () => {
  function withPromise(nodes?: number) {
    const sim = start(nodes);
    const [primary, second, third] = replicasOf(sim);
    sim.request(primary, 'put', 'k', '5');
    // No accept arrives, so the promise stays open until this fault ends.
    sim.inject({ ...lose('keyAccept'), for: 30_000 });
    beginIncrement(sim, primary);
    return { sim: sim.wait(0.1), primary, second, third };
  }
  const isOpen = (sim: ProductionCluster, node: Address) =>
    acceptorOf(sim, node).promises.openOf('k') !== undefined;
  /** Keeps the replicas from making new promises. */
  const NO_PREPARES = { ...lose('keyPrepare'), for: 29_000 };

  test('survives a restart, and is removed with all other state once a round succeeds', () => {
    const { sim, primary, second } = withPromise();
    sim.inject(NO_PREPARES, { crash: { nodes: [primary, second] }, restartAfter: 100 }).wait(4);
    expect(isOpen(sim, second)).toBe(true);
    sim.wait(60);
    expect([1, 2, 3].map((node) => acceptorOf(sim, node).isIdle)).toEqual([true, true, true]);
    expect(sim.request(second, 'read', 'k')).toBe('5');
  });

  test('is rebuilt after the loss of a disk', () => {
    const { sim, second } = withPromise();
    sim.inject(NO_PREPARES, { crash: { nodes: [second] }, restartAfter: 100, wipe: true }).wait(20);
    expect(isOpen(sim, second)).toBe(true);
  });

  test('is streamed to a new replica', () => {
    const { sim, third } = withPromise(4);
    const before = replicasOf(sim);
    sim.inject(NO_PREPARES, { removeOwner: third }).wait(4);
    expect(
      replicasOf(sim).filter((node) => !before.includes(node) && isOpen(sim, node)),
    ).toHaveLength(1);
  });
});

test('a finished round leaves no promise on disk and no timer', () => {
  const sim = start();
  change(sim, 1, INCREMENT);
  sim.wait(20);
  const timers = [1, 2, 3].map((node) => jest.spyOn(sim.active(node)!.node, 'onTimer'));
  sim.wait(1);
  const names = timers.flatMap(({ mock }) => mock.calls.map(([{ name }]) => name));
  expect(names).not.toContain('requestTimer');
  const onRecovered = jest.spyOn(Promises.prototype, 'onRecovered');
  sim.inject({ crash: { nodes: [1, 2, 3] }, restartAfter: 100 }).wait(4);
  const recovered = [...onRecovered.mock.calls];
  onRecovered.mockRestore();
  expect(recovered).toEqual([]);
  expect(sim.request(1, 'read', 'k')).toBe('1');
});

describe('a delayed message', () => {
  /** Deletes the key. `earlier` is a version below the tombstone that no node has used. */
  function withDeletedKey() {
    const sim = new ProductionCluster({ nodes: 3, replication: { tombstoneGrace: '10s' } }).wait(3);
    const earlier = versionAt(change(sim, 1, INCREMENT).version, 1, 1);
    const { version: deleted } = change(sim, 1, changeOf({ action: 'delete' }));
    return { sim: sim.wait(0.1), earlier, deleted };
  }

  /** Delivers an accept to n1, and returns whether n1 stores its value. */
  function isAccepted(sim: ProductionCluster, version: Version, ringOffset = 0): boolean {
    const { node } = sim.active(1)!;
    const accept: Accept = {
      kind: 'keyAccept',
      key: 'k',
      ring: node.ringVersion().requestTag + ringOffset,
      record: { version: asBallot(version), deleted: false, value: 'late' },
      receipts: { since: version, list: [] },
      isIncremental: true,
      lineage: { since: version, chosen: [], pending: [] },
    };
    sim.await<boolean>((done) => {
      done(node.onMessage(2, accept));
    });
    sim.wait(0.1);
    return node.recordOf('k')?.value === 'late';
  }

  test('of a round is refused if the ring version has changed', () => {
    const { sim, deleted } = withDeletedKey();
    const later = versionAt({ timestamp: deleted.timestamp + 1 }, 1, 1);
    expect([isAccepted(sim, later, 1), isAccepted(sim, later)]).toEqual([false, true]);
  });

  test('of a round is dropped if the node no longer owns the key once it is stored', () => {
    const sim = start(4);
    const { version } = change(sim, 1, INCREMENT);
    const { node } = sim.active([1, 2, 3, 4].find((each) => !replicasOf(sim).includes(each))!)!;
    const accept: Accept = {
      kind: 'keyAccept',
      key: 'k',
      ring: node.ringVersion().requestTag,
      record: { version, deleted: false, value: '1' },
      receipts: { since: version, list: [] },
      isIncremental: true,
      lineage: { since: version, chosen: [], pending: [] },
    };
    sim.await<boolean>((done) => {
      done(node.onMessage(2, accept));
    });
    sim.wait(5);
    expect(node.recordOf('k')).toBeUndefined();
    expect(node.store!.linearizable!.coordinator.acceptor.histories.headOf('k')).toBeUndefined();
  });

  test('of a round is refused after the tombstone above it has been purged', () => {
    const { sim, earlier } = withDeletedKey();
    expect(sim.wait(20).active(1)!.node.recordOf('k')).toBeUndefined();
    expect(isAccepted(sim, earlier)).toBe(false);
  });

  test('with a put is refused, although a blind write otherwise counts as overwritten', () => {
    const { sim, earlier } = withDeletedKey();
    const { host, node } = sim.active(1)!;
    const send = jest.spyOn(host, 'send');
    const put: ReplicaRequest = {
      kind: 'replicaRequest',
      client: 2,
      request: 1,
      operation: 'put',
      key: 'k',
      value: 'late',
      version: earlier,
      replicas: [],
      options: { expiresAt: 0, home: 0, ring: 0, isBlind: true },
    };
    sim.await<undefined>((done) => {
      node.onMessage(2, put);
      done(undefined);
    });
    expect(send).toHaveBeenCalledWith(2, expect.objectContaining({ ok: false, reason: 'stale' }));
  });

  test('with a command is refused once its receipt may have been purged', () => {
    const { sim, earlier } = withDeletedKey();
    const retry = { ...changeCommand('k', INCREMENT), isRetry: true };
    const response = sim.wait(20).await<Result>((done) => {
      sim.submit(1, { ...retry, stamp: earlier }, done);
    });
    expect(response).toMatchObject({ outcome: 'unknown', reason: 'stale' });
    expect(sim.request(1, 'read', 'k')).toBe('no such key');
  });
});

test('a key that a fast clock has seen expire does not reappear', () => {
  const sim = start(4);
  const spare = [1, 2, 3, 4].find((node) => !replicasOf(sim).includes(node))!;
  const [primary] = replicasOf(sim);
  change(sim, primary, changeOf({ action: 'set', operand: 'v', expiry: 'after', time: 2_000 }));
  sim.inject({ clock: { nodes: [spare] }, stepTicks: 3_000 });
  const reads = [spare, primary].map((node) => sim.request(node, 'read', 'k'));
  expect(reads).not.toEqual(['no such key', 'v']);
  expect(sim.wait(2).request(spare, 'read', 'k')).toBe('no such key');
});

describe('a key that two replicas have expired by their own clocks', () => {
  /**
   * Stores a value, and sets the clocks of all replicas but the third past its expiry time. A
   * replica notices that once it restarts, because its timers use the monotonic clock.
   */
  function withExpiredKey(ageSeconds: number) {
    const replication = { atomic: true, timeout: '500ms', tombstoneGrace: '30s' } as const;
    const sim = new ProductionCluster({ nodes: 3, replication }).wait(3);
    const [primary, second, third] = replicasOf(sim);
    const time = 1_000 * ageSeconds + 7_000;
    change(sim, primary, changeOf({ action: 'set', operand: 'v', expiry: 'after', time }));
    sim.wait(ageSeconds).inject({ clock: { nodes: [primary, second] }, stepTicks: 8_000 });
    return { sim, primary, second, third };
  }

  test('does not reappear after one of them is rebuilt', () => {
    const { sim, primary, second } = withExpiredKey(0);
    sim.inject({ crash: { nodes: [primary, second] }, restartAfter: 10 }).wait(1);
    expect(sim.request(primary, 'read', 'k')).toBe('no such key');
    sim.inject(
      { crash: { nodes: [second] }, restartAfter: 10, wipe: true },
      { clock: { nodes: [second] }, stepTicks: -8_000 },
      // The value of the third replica arrives first.
      { ...lose('streamKeys'), from: { nodes: [primary] }, for: 1_500 },
    );
    sim.wait(5.5).inject({ crash: { nodes: [primary] } });
    expect(sim.request(second, 'read', 'k')).toBe('no such key');
  });

  test('does not reappear while its tombstone is being purged', () => {
    const { sim, primary, second, third } = withExpiredKey(30);
    sim.inject({ crash: { nodes: [primary] }, restartAfter: 10 }).wait(1);
    sim.inject({ ...lose('replicaReply'), from: { nodes: [primary] } });
    expect(sim.request(second, 'read', 'k')).toBe('no such key');
    sim.inject({ ...lose('forgotten'), for: 10_000 }).wait(4.5);
    expect(sim.active(third)!.node.recordOf('k')).toBeUndefined();
    expect(sim.request(third, 'read', 'k')).toBe('no such key');
  });
});

test('a node with a slow clock does not acknowledge a value that it takes for expired', () => {
  const sim = start();
  sim.inject({ clock: { nodes: [1] }, stepTicks: -3_600_000 }).wait(1);
  const { host } = sim.active(1)!;
  const expiry = { expiry: 'at', time: host.wallNow() + 60_000 } as const;
  const lock = changeOf({ condition: 'absent', action: 'set', operand: 'me', ...expiry });
  expect(change(sim, 1, lock)).toMatchObject({ outcome: 'fail', reason: 'clock skew' });
});

test('fencing tokens grow across deletions, nodes and clock skew', () => {
  const sim = start();
  const lock = changeOf({ condition: 'absent', action: 'set', operand: 'me', returns: 'token' });
  const tokens = replicasOf(sim).map((node, i) => {
    sim.inject({ clock: { nodes: [node] }, stepTicks: -2_000 * i });
    const token = BigInt(change(sim, node, lock).number);
    expect(change(sim, node, lock)).toMatchObject({ status: 'unmet', number: '' });
    sim.request(node, 'delete', 'k');
    return token;
  });
  expect([tokens[0]! < tokens[1]!, tokens[1]! < tokens[2]!]).toEqual([true, true]);
});

test('a change of a missing key that does nothing leaves no tombstone', () => {
  const sim = start();
  expect(change(sim, 1, changeOf({ condition: 'present' })).status).toBe('unmet');
  expect(sim.wait(1).active(1)!.node.recordOf('k')).toBeUndefined();
});

test('at the memory limit, only changes that add data fail', () => {
  const replication = { maxMemory: '4KiB' } as const;
  const sim = new ProductionCluster({ nodes: 3, replication }).wait(3);
  const append = changeOf({ action: 'append', operand: 'x'.repeat(1_000) });
  const reasons = Array.from({ length: 5 }, () => change(sim, 1, append).reason);
  expect([reasons[0], reasons[4]]).toEqual(['', 'out of memory']);
  expect(change(sim, 1, changeOf({ action: 'delete' })).existed).toBe(true);
});

test('changes are refused if the settings rule them out', () => {
  const sim = new ProductionCluster({ nodes: 3, replication: { r: 1, w: 3 } }).wait(3);
  expect(change(sim, 1, INCREMENT)).toMatchObject({ outcome: 'fail', reason: 'not atomic' });
});

test('a change that finds no quorum fails, because it cannot have taken effect', () => {
  const sim = start()
    .inject({ crash: { nodes: [2, 3] } })
    .wait(10);
  const first = beginIncrement(sim, 1);
  // This one waits for the round of the first, and then times out during its own prepare phase.
  const second = change(sim.wait(2), 1, INCREMENT);
  const failed = { outcome: 'fail', reason: 'no quorum' };
  expect([...first, second]).toMatchObject([failed, failed]);
});

test('a rolling upgrade enables changes after the last node, and then refuses old nodes', () => {
  const old = new Set([1, 2, 3]);
  const { cluster: settings } = cluster({
    nodes: 3,
    preset: 'production',
    replication: { atomic: false },
  });
  const sim = new ProductionCluster({ nodes: 3 }, '1', {
    flags: (node) => (old.has(node) ? { settings } : {}),
    lookup: () => [],
  }).wait(3);
  const restart = (node: Address) =>
    sim.inject({ crash: { nodes: [node] }, restartAfter: 100 }).wait(6);
  for (const node of [1, 2]) {
    old.delete(node);
    restart(node);
    expect(change(sim, node, INCREMENT).reason).toBe('upgrade pending');
    expect(sim.request(node, 'put', 'k', String(node))).toBe(String(node));
  }
  old.delete(3);
  restart(3);
  expect([1, 2, 3].map((node) => change(sim, node, INCREMENT).number)).toEqual(['3', '4', '5']);
  old.add(3);
  restart(3);
  expect(sim.active(1)!.identityStore.peers.isConnected(3)).toBe(false);
  expect(change(sim, 1, INCREMENT).number).toBe('6');
});
