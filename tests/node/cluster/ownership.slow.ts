/** Joins that go wrong, in the simulator: a new node is unreachable, or its join is canceled. */

import { diagnose } from '../../../src/hash-table/ring/diagnosis';
import type { Address } from '../../../src/host/base/address';
import { queriesOf } from '../../../src/node/cluster/queries';
import { Reachability } from '../../../src/node/cluster/reachability';
import type { ScenarioSpec } from '../../../src/scenario/fluent/input-types';
import type { Action } from '../../../src/scenario/model/fault-plan';
import { ProductionCluster } from '../../support/production-cluster';

const OWNERS = [1, 2, 3];
const NEW = { nodes: [4] };
const THREE = ['n1', 'n2', 'n3'];
const FOUR = [...THREE, 'n4'];

/** Three owners, and a new node that advertises a name. Only the nodes in `resolvers` can resolve it. */
class Join extends ProductionCluster {
  readonly resolvers: Set<Address>;

  constructor(reachedBy = OWNERS) {
    const resolvers = new Set([...reachedBy, 4]);
    super({ nodes: 4, later: ['n4'] }, '1', {
      flags: (node) => (node === 4 ? { address: { host: 'new', port: 7000 } } : {}),
      lookup: (node, name) => (name === 'new' && resolvers.has(node) ? ['n4'] : []),
    });
    this.resolvers = resolvers;
    this.wait(3);
  }

  get ring() {
    return this.active(1)!.status().ring!;
  }

  /** Starts the new node, and holds up its join for 5 s. */
  beginJoin(): this {
    this.inject({ start: NEW }, drop('streamKeys', 5_000)).wait(2);
    expect(this.ring.movement).toMatchObject({ member: 'n4' });
    return this;
  }

  /** Begins a join of which the new node never learns, because it crashes after its request. */
  beginJoinUnnoticed(): this {
    this.inject({ start: NEW }).wait(0.6).inject(drop('ringState', 2_000));
    this.wait(0.7).inject({ crash: NEW }).wait(3);
    expect(this.ring.movement).toMatchObject({ member: 'n4' });
    expect(this.directory(4).identity!.isMember).toBe(false);
    return this;
  }

  cancel(): this {
    this.inject({ removeOwner: 4, by: 1 }).wait(1);
    expect(this.ring).toMatchObject({ owners: THREE, movement: undefined });
    return this;
  }

  /** Applies the faults, and expects no ring change in the next 20 s. */
  expectNoChange(...actions: Action[]): this {
    const { epoch } = this.ring;
    expect(this.inject(...actions).wait(20).ring).toMatchObject({ epoch, owners: THREE });
    return this;
  }
}

/** Drops one kind of message to the new node. */
function drop(kind: string, ticks: number): Action {
  return { link: { loss: 1 }, messages: [kind], to: NEW, for: ticks };
}

/** Delivers a request to join that the new node has not checked, like a delayed one. */
function askUnchecked(sim: Join, owners = OWNERS): void {
  sim.application.kernel.at(sim.application.now + 1, 'application', () => {
    const request = { kind: 'addOwner', member: 4 };
    for (const owner of owners) sim.active(4)!.host.send(owner, request);
  });
}

afterEach(() => jest.restoreAllMocks());

describe('a new node', () => {
  test.each([
    { reachedBy: [], others: 'n1, n2, n3' },
    { reachedBy: [1], others: 'n2, n3' },
    { reachedBy: [1, 2], others: 'n3' },
  ])('waits until $others can reach it, and says so', ({ reachedBy, others }) => {
    const sim = new Join(reachedBy).expectNoChange({ start: NEW });
    expect(sim.log.at(-1)).toMatchObject({
      node: 4,
      text: expect.stringMatching(
        `because ${others} cannot reach this node at new:7000.*--advertise`,
      ) as string,
    });
    for (const node of [...OWNERS, 4])
      expect(diagnose(sim.active(node)!.ringFacts())).toContainEqual({
        cause: 'unreachable',
        nodes: [4],
      });
    for (const owner of OWNERS) sim.resolvers.add(owner);
    expect(sim.wait(10).ring.owners).toEqual(FOUR);
    expect(diagnose(sim.active(1)!.ringFacts())).toEqual([]);
  });

  test('stays known to operators after the failure detector has removed it', () => {
    const sim = new Join([]).inject({ start: NEW }).wait(1);
    const queries = queriesOf(sim.active(1)!, 0);
    expect(queries.isUp(4)).toBe(true);
    for (let i = 0; i < 3000; i++) {
      sim.wait(0.01);
      expect(queries.ids().get('n4')).toBe(4);
    }
    expect(queries.isUp(4)).toBe(false);
  });

  test('waits while it is partitioned from one owner', () => {
    const sim = new Join().expectNoChange(
      { link: { cut: true }, from: { nodes: [3] }, to: NEW, for: 40_000 },
      { start: NEW },
    );
    expect(sim.wait(15).log.at(-1)!.text).toContain('because n3 cannot reach this node');
    expect(sim.wait(15).ring.owners).toEqual(FOUR);
  });

  test('does not wait for an owner that is down, or blame its own address', () => {
    const sim = new Join().inject({ crash: { nodes: [3] } }, { start: NEW }).wait(30);
    expect(sim.ring.owners).toEqual(FOUR);
    expect(sim.reported('waiting')).toEqual([]);
  });

  test.each([false, true])('joins after a restart at the right address (wipe: %p)', (wipe) => {
    const sim = new Join([]).inject({ start: NEW }).wait(2).inject({ crash: NEW, wipe });
    sim.application.deployment!.discovery = undefined;
    expect(sim.inject({ start: NEW }).wait(10).ring.owners).toEqual(FOUR);
  });

  test('that asks regardless is ignored and reported while it is unreachable', () => {
    jest.spyOn(Reachability.prototype, 'check').mockReturnValue([]);
    const sim = new Join([]).inject({ start: NEW }).wait(2);
    askUnchecked(sim);
    sim.expectNoChange();
    expect(diagnose(sim.active(1)!.ringFacts())).toEqual([{ cause: 'unreachable', nodes: [4] }]);
  });
});

describe('an owner with a wrong address', () => {
  /** The name that n1 advertises resolves only while `isResolved` is set. */
  function clusterOf(options: ScenarioSpec, name: { isResolved: boolean }) {
    return new ProductionCluster(options, '1', {
      flags: (node) => (node === 1 ? { address: { host: 'old', port: 7000 } } : {}),
      lookup: (node, host) => (host === 'old' && (name.isResolved || node === 1) ? ['n1'] : []),
    }).wait(3);
  }
  const logOf = (sim: ProductionCluster, node: Address) =>
    sim.log.findLast((event) => event.node === node)!.text;

  test('says so after a restart, until its peers reach it', () => {
    const name = { isResolved: true };
    const sim = clusterOf({ nodes: 3 }, name);
    expect(
      sim.inject({ crash: { nodes: [1] }, restartAfter: 100 }).wait(10).log,
    ).not.toContainEqual(
      expect.objectContaining({ text: expect.stringContaining('--advertise') as string }),
    );
    name.isResolved = false;
    sim.inject({ crash: { nodes: [1] }, restartAfter: 100 }).wait(10);
    expect(logOf(sim, 1)).toMatch(/n2, n3 cannot reach this node at old:7000.*--advertise/);
    expect(diagnose(sim.active(1)!.ringFacts())[0]).toEqual({ cause: 'unreachable', nodes: [1] });
    name.isResolved = true;
    expect(diagnose(sim.wait(30).active(1)!.ringFacts())).toEqual([]);
  });

  test('is named by itself and by a new node, if it is the only owner', () => {
    const sim = clusterOf({ nodes: 3, later: ['n2', 'n3'] }, { isResolved: false });
    sim.inject({ start: { nodes: [2] } }).wait(20);
    expect(diagnose(sim.active(1)!.ringFacts())).toEqual([{ cause: 'unreachable', nodes: [1] }]);
    expect(logOf(sim, 2)).toMatch(/n1 at old:7000.*--advertise/);
  });
});

describe('a canceled join stays canceled', () => {
  test('until an operator adds the node', () => {
    const sim = new Join().beginJoin().cancel().expectNoChange();
    expect(sim.inject({ addOwner: 4, by: 1 }).wait(3).ring.owners).toEqual(FOUR);
  });

  describe.each([false, true])('(wipe: %p)', (wipe) => {
    test.each([1, 60_000])('after the node was down for %i ms', (restartAfter) => {
      const sim = new Join().beginJoin().cancel();
      sim.inject({ crash: NEW, wipe, restartAfter }).wait(restartAfter / 1000 - 0.001);
      sim.expectNoChange();
      expect(sim.inject({ addOwner: 4, by: 1 }).wait(3).ring.owners).toEqual(FOUR);
    });
  });

  test('if the node never learned of it, and every owner has restarted', () => {
    const sim = new Join().beginJoinUnnoticed().cancel();
    sim.inject({ crash: { nodes: OWNERS }, restartAfter: 100 }).wait(5);
    sim.expectNoChange({ start: NEW });
    expect(sim.directory(4).identity!.isMember).toBe(true);
  });

  test('if the owners canceled it because the node was down', () => {
    const sim = new Join().beginJoinUnnoticed().wait(330);
    expect(sim.ring.movement).toBeUndefined();
    sim.expectNoChange({ start: NEW });
  });

  test('if the node asks again', () => {
    const sim = new Join().beginJoin().cancel();
    askUnchecked(sim);
    sim.expectNoChange();
  });

  test('if the owners do not remember it', () => {
    const sim = new Join();
    for (const owner of OWNERS)
      jest.spyOn(sim.active(owner)!.identityStore.peers, 'setJoinBegun').mockReturnValue();
    sim.beginJoin().cancel().expectNoChange({ crash: NEW, restartAfter: 100 });
  });

  test('if an owner that missed it still holds a request', () => {
    const sim = new Join().inject({ start: NEW }, drop('streamKeys', 5_000)).wait(0.6);
    askUnchecked(sim, [3]);
    sim.inject({ link: { loss: 1 }, to: { nodes: [3] }, messages: RING_MESSAGES, for: 6_000 });
    expect(sim.wait(3).ring.movement).toMatchObject({ member: 'n4' });
    sim.cancel().expectNoChange();
  });
});

const RING_MESSAGES = ['ringState', 'ringPrepare', 'ringPromise', 'ringAccept', 'ringRejected'];

test('a removed owner stays outside the ring after a restart', () => {
  const sim = new Join().inject({ start: NEW }).wait(5);
  expect(sim.ring.owners).toEqual(FOUR);
  sim.cancel().expectNoChange({ crash: NEW, restartAfter: 100 });
});
