import * as fc from 'fast-check';
import { gainersOf } from '../../../src/hash-table/ring/placement/token-ring';
import { RingWorld } from '../support/ring-world';
import { scaledTrials } from '../../support/trials';

const FOUR = '1: 1 2 3 4';

function four(more: Partial<ConstructorParameters<typeof RingWorld>[0]> = {}): RingWorld {
  return new RingWorld({ nodes: 6, owners: 4, ...more }).run(5);
}

test('an idle ring sends no messages', () => {
  const world = four().run(200);
  expect(world.views()).toEqual([FOUR]);
  expect(world.recorded).toEqual([]);
  expect(world.simulation.net.counts.sent).toBe(0);
});

test('a joining node is pending in one epoch and an owner in the next', () => {
  const world = four({ streamTicks: 30 }).command(2, 'addOwner', 5).run(25);
  expect(world.views([1, 2, 3, 4, 5])).toEqual(['2: 1 2 3 4 -> 1 2 3 4 5']);
  expect(world.run(70).views()).toEqual(['3: 1 2 3 4 5']);
  expect(world.refusals()).toEqual([]);
});

test('a leaving node remains an owner until its ranges are streamed', () => {
  const world = four({ streamTicks: 30 }).command(1, 'removeOwner', 4).run(25);
  expect(world.views([1, 2, 3, 4])).toEqual(['2: 1 2 3 4 -> 1 2 3']);
  expect(world.run(70).views()).toEqual(['3: 1 2 3']);
});

test('a replacement takes over the tokens of the old owner, so no other node gains ranges', () => {
  const world = four({ streamTicks: 30 }).crash(3).command(1, 'replaceOwner', 5, 3).run(25);
  expect(world.views([1, 2, 4, 5])).toEqual(['2: 1 2 3 4 -> 1 2 4 5']);
  const { current, next } = world.version(1);
  expect(gainersOf(current, next!, 3)).toEqual(new Set([5]));
  world.run(70).start(3).run(40);
  expect(world.views()).toEqual(['3: 1 2 4 5']);
  // The replaced node can rejoin, and receives the unused token assignment.
  world.command(2, 'addOwner', 3).run(100);
  expect(world.views()).toEqual(['5: 1 2 3 4 5']);
  const places = world.version(6).owners.map(({ address, place }) => place ?? address);
  expect(places).toEqual([1, 2, 5, 4, 3]);
});

test('a movement ends only when all nodes that gain ranges have streamed them', () => {
  const world = four({ streamTicks: 30 }).command(1, 'removeOwner', 4).run(25).crash(2).run(300);
  expect(world.views()).toEqual(['2: 1 2 3 4 -> 1 2 3']);
  expect(world.start(2).run(100).views()).toEqual(['3: 1 2 3']);
});

test('without pending replicas, the ring changes in one epoch', () => {
  const world = four({ pending: 'none' }).command(2, 'addOwner', 5).run(40);
  expect(world.views()).toEqual(['2: 1 2 3 4 5']);
  world.command(3, 'removeOwner', 1).run(40);
  expect(world.views()).toEqual(['3: 2 3 4 5']);
});

test('a removed node can rejoin, and an added node can be removed', () => {
  const world = four({ pending: 'none' });
  for (const [kind, node] of [
    ['addOwner', 5],
    ['removeOwner', 2],
    ['addOwner', 2],
    ['removeOwner', 5],
  ] as const) {
    world.command(3, kind, node).run(40);
  }
  expect(world.views()).toEqual(['5: 1 2 3 4']);
  expect(world.changes().at(-1)!.event).toMatchObject({ added: [], taken: [], moving: [] });
});

test.each<[string, (world: RingWorld) => RingWorld, string]>([
  [
    'the node to add is already an owner',
    (world) => world.command(1, 'addOwner', 3),
    'n1: n3: it is on the ring',
  ],
  [
    'the node to remove is not an owner',
    (world) => world.command(1, 'removeOwner', 5),
    'n1: n5: it is not on the ring',
  ],
  [
    'the node to replace is not an owner',
    (world) => world.command(1, 'replaceOwner', 5, 6),
    'n1: n6: it is not on the ring',
  ],
  [
    'the replacement is already an owner',
    (world) => world.command(1, 'replaceOwner', 2, 3),
    'n1: n2: it is on the ring',
  ],
  [
    'the node to remove is being replaced',
    (world) => world.command(1, 'replaceOwner', 5, 3).run(21).command(1, 'removeOwner', 3),
    'n1: n3: a movement is under way',
  ],
  [
    'too few owners would remain',
    (world) => world.command(1, 'removeOwner', 4).run(90).command(1, 'removeOwner', 3),
    'n1: n3: too few owners would be left',
  ],
])('a command is rejected without effect if %s', (_, tell, refusal) => {
  const world = tell(four()).run(1);
  const before = world.views();
  expect(world.refusals()).toEqual([refusal]);
  expect(world.run(0).views()).toEqual(before);
});

test('nodes that were down and nodes that are not owners learn of a change later', () => {
  const world = four().crash(3).command(1, 'addOwner', 5).run(100);
  world.start(3).run(40);
  expect(world.version(3).epoch).toBe(3);
  expect(world.version(6).epoch).toBe(3);
  expect(world.views()).toEqual(['3: 1 2 3 4 5']);
});

test('other owners complete a movement if its coordinator crashes', () => {
  const world = four({ streamTicks: 30 }).command(1, 'addOwner', 5).run(25).crash(1);
  expect(world.run(70).views()).toEqual(['3: 1 2 3 4 5']);
});

test('removeOwner cancels a stuck join, after which other nodes can join', () => {
  const world = four({ streamTicks: 30 }).command(1, 'addOwner', 5).run(25).crash(5).run(100);
  expect(world.views()).toEqual(['2: 1 2 3 4 -> 1 2 3 4 5']);
  world.command(3, 'removeOwner', 5).run(40);
  expect(world.views()).toEqual(['3: 1 2 3 4']);
  world.command(1, 'addOwner', 6).run(100).start(5).run(100);
  expect(world.views()).toEqual(['5: 1 2 3 4 6']);
  expect(world.refusals()).toEqual([]);
});

test('addOwner on any node cancels a stuck removal', () => {
  const world = four({ streamTicks: 30 }).command(1, 'removeOwner', 4).run(25).crash(2).run(100);
  expect(world.views()).toEqual(['2: 1 2 3 4 -> 1 2 3']);
  world.command(3, 'addOwner', 4).run(40);
  expect(world.views()).toEqual(['3: 1 2 3 4']);
  expect(world.refusals()).toEqual([]);
  // n2 was due to gain ranges, and learns of the cancellation when it restarts.
  expect(world.start(2).run(100).views()).toEqual(['3: 1 2 3 4']);
});

test('reversing a completed change starts a new movement', () => {
  const world = four({ streamTicks: 30 }).command(1, 'addOwner', 5).run(9);
  world.command(1, 'removeOwner', 6).run(100).command(1, 'removeOwner', 5).run(25);
  expect(world.views([1])).toEqual(['4: 1 2 3 4 5 -> 1 2 3 4']);
  expect(world.refusals()).toEqual(['n1: n6: it is not on the ring']);
});

describe('a change requested during a movement', () => {
  const moved = ({ event }: { event: { moving: readonly number[] } }) => event.moving.join(' ');

  test('is queued, whichever node receives it, and does not delay the movement', () => {
    const world = four({ streamTicks: 70 }).command(1, 'addOwner', 5).run(30);
    world.command(2, 'addOwner', 6).run(30).command(3, 'removeOwner', 1).run(30);
    expect(world.version(1).epoch).toBe(4);
    // Data streamed in epoch 2 still counts in epoch 4, because the movement is the same.
    world.run(30);
    expect(world.version(1).owners.map(({ address }) => address)).toEqual([1, 2, 3, 4, 5]);
    expect(world.run(400).views()).toEqual(['7: 2 3 4 5 6']);
    const onSecond = world.changes().filter(({ node }) => node === 2);
    expect(onSecond.map(moved)).toEqual(['5', '5 6', '5 6 1', '6 1', '1', '']);
    expect(world.refusals()).toEqual([]);
  });

  test('is applied exactly once despite message loss', () => {
    for (const seed of ['1', '2', '3', '4', '5']) {
      const world = four({ seed, loss: 0.4, streamTicks: 60 }).command(1, 'addOwner', 5).run(50);
      world.command(2, 'addOwner', 6).run(900);
      expect(world.views()).toEqual(['5: 1 2 3 4 5 6']);
      expect(world.refusals()).toEqual([]);
    }
  });

  test('can be canceled, which may leave too few owners for a queued removal', () => {
    const world = four({ replicas: 4, streamTicks: 200 }).command(1, 'addOwner', 5).run(30);
    world.command(1, 'addOwner', 6).command(1, 'removeOwner', 2).command(1, 'removeOwner', 3);
    world.run(90).command(3, 'removeOwner', 6).run(900);
    expect(world.views()).toEqual(['8: 1 3 4 5']);
    expect(world.refusals()).toEqual(['n3: n3: too few owners would be left']);
  });

  test('starts once the join of an unreachable node times out', () => {
    const world = four().crash(5).command(1, 'addOwner', 5).command(1, 'addOwner', 6);
    expect(world.run(740).views()).toEqual(['3: 1 2 3 4 -> 1 2 3 4 5']);
    expect(world.run(150).views()).toEqual(['5: 1 2 3 4 6']);
    expect(world.refusals()).toEqual(['n1: n5: it was down for too long']);
    expect(world.start(5).run(100).views()).toEqual(['5: 1 2 3 4 6']);
  });
});

test('a permanently failed joining node does not block a ring with a single owner', () => {
  const world = new RingWorld({ nodes: 3, owners: 1, replicas: 1 }).run(5).crash(2);
  world.command(1, 'addOwner', 2).run(900).command(1, 'addOwner', 3).run(100);
  expect(world.views()).toEqual(['5: 1 3']);
});

test.each<[string, (world: RingWorld) => RingWorld]>([
  ['the joining node came back briefly', (world) => world.start(5).run(7).crash(5)],
  ['a majority of owners was also down', (world) => world.crash(2, 3).run(700).start(2, 3)],
  ['the coordinator restarted while waiting', (world) => world.crash(1).start(1)],
])('a join does not time out if %s', (_, disturb) => {
  const world = four({ streamTicks: 30 }).command(1, 'addOwner', 5).run(25).crash(5).run(700);
  disturb(world).run(700).start(5).run(100);
  expect(world.views()).toEqual(['3: 1 2 3 4 5']);
  expect(world.refusals()).toEqual([]);
});

test('a removal does not time out if the leaving node or a receiving owner is down', () => {
  const world = four({ streamTicks: 30 }).command(1, 'removeOwner', 4).run(25).crash(2, 4);
  expect(world.run(2000).views()).toEqual(['2: 1 2 3 4 -> 1 2 3']);
});

test('a restarted node keeps its ring version even when isolated', () => {
  const world = four().command(1, 'addOwner', 5).run(90).crash(2).cut(2).start(2).run(5);
  expect(world.version(2).epoch).toBe(3);
});

describe('during a partition', () => {
  test("only the majority side decides, and the minority's command is applied after healing", () => {
    const world = four().cut(1, 5, 6).command(1, 'addOwner', 5).command(3, 'removeOwner', 4);
    world.run(200);
    expect(world.views([1, 5, 6])).toEqual([FOUR]);
    expect(world.views([2, 3, 4])).toEqual(['2: 1 2 3 4 -> 1 2 3']);
    expect(world.heal().run(200).views()).toEqual(['5: 1 2 3 5']);
    expect(world.refusals()).toEqual([]);
  });

  test('nothing is decided if no side has a majority', () => {
    const world = four().cut(1, 2, 5).command(1, 'addOwner', 5).command(3, 'addOwner', 6).run(200);
    expect(world.views()).toEqual([FOUR]);
    expect(world.heal().run(300).views()).toEqual(['5: 1 2 3 4 5 6']);
    expect(world.refusals()).toEqual([]);
  });
});

test('no command is lost if several nodes receive commands concurrently', () => {
  for (const seed of ['1', '2', '3', '4', '5']) {
    const world = new RingWorld({ seed, nodes: 10, owners: 5 }).run(5);
    for (const by of [1, 2, 3, 4, 5]) world.command(by, 'addOwner', by + 5);
    world.command(6, 'removeOwner', 1).command(7, 'removeOwner', 1);
    expect(world.run(1500).views()).toEqual(['13: 2 3 4 5 6 7 8 9 10']);
    expect(world.refusals()).toEqual([]);
  }
});

describe('an owner that has lost its disk', () => {
  test('votes again after one of its new proposals is chosen', () => {
    const world = new RingWorld({ nodes: 4, owners: 3, replicas: 2 }).run(5);
    world.crash(2).wipe(2).start(2).run(60);
    expect(world.views()).toEqual(['2: 1 2 3']);
    // n2 now forms a majority with n1.
    world.crash(3).command(1, 'replaceOwner', 4, 3).run(100);
    expect(world.views()).toEqual(['4: 1 2 4']);
  });

  test('abstains until then, so that it cannot undo a decision it voted for', () => {
    const world = new RingWorld({ nodes: 5, owners: 3, replicas: 2 }).run(5);
    world.cut(1, 2, 4).command(1, 'addOwner', 4).run(100);
    expect(world.views([1, 2, 4])).toEqual(['3: 1 2 3 4']);
    world.crash(2).wipe(2).cut(1, 4).start(2).command(2, 'addOwner', 5).run(300);
    expect(world.views([2, 3, 5])).toEqual(['1: 1 2 3']);
    expect(world.heal().run(300).views()).toEqual(['6: 1 2 3 4 5']);
  });

  test('votes again if all other owners have lost their disks too', () => {
    for (const seed of ['1', '2', '3', '4', '5']) {
      const world = new RingWorld({ seed, nodes: 4, owners: 3, replicas: 2, loss: 0.2 }).run(5);
      world.crash(1, 2, 3).wipe(1, 2, 3).start(1).run(30).start(2, 3);
      world.command(2, 'addOwner', 4).run(400);
      expect(world.views().map((view) => view.replace(/^\d+/, ''))).toEqual([': 1 2 3 4']);
    }
  });

  test('votes immediately if it is the only owner', () => {
    const world = new RingWorld({ nodes: 2, owners: 1, replicas: 1 }).run(5);
    world.crash(1).wipe(1).start(1).command(1, 'addOwner', 2).run(100);
    expect(world.views()).toEqual(['4: 1 2']);
  });
});

/** A random command or fault. */
const anyAction = fc.oneof(
  fc.record({
    do: fc.constant('command' as const),
    kind: fc.constantFrom('addOwner' as const, 'removeOwner' as const, 'replaceOwner' as const),
    by: fc.integer({ min: 1, max: 6 }),
    member: fc.integer({ min: 1, max: 6 }),
    replaced: fc.integer({ min: 1, max: 6 }),
  }),
  fc.record({ do: fc.constant('crash' as const), node: fc.integer({ min: 1, max: 6 }) }),
  fc.record({ do: fc.constant('start' as const), node: fc.integer({ min: 1, max: 6 }) }),
  fc.record({ do: fc.constant('wipe' as const), node: fc.integer({ min: 1, max: 6 }) }),
  fc.record({ do: fc.constant('cut' as const), group: fc.subarray([1, 2, 3, 4, 5, 6]) }),
  fc.record({ do: fc.constant('heal' as const) }),
);

test('under loss, partitions and crashes, epochs never decrease and all nodes converge', async () => {
  const things = fc.array(fc.record({ thing: anyAction, wait: fc.nat(40) }), { maxLength: 14 });
  await fc.assert(
    fc.property(things, fc.nat(3), fc.nat(9), fc.nat(6), (list, loss, seed, storeTicks) => {
      const world = four({ loss: loss / 10, seed: `${seed}`, storeTicks });
      for (const { thing, wait } of list) {
        if (thing.do === 'crash') world.crash(thing.node);
        // Wipe one node at a time, because several lost votes can block consensus.
        else if (thing.do === 'wipe') world.wipe(...(world.allMayVote() ? [thing.node] : []));
        else if (thing.do === 'start') world.start(thing.node);
        else if (thing.do === 'cut') world.cut(...thing.group);
        else if (thing.do === 'heal') world.heal();
        else world.command(thing.by, thing.kind, thing.member, thing.replaced);
        world.run(wait);
      }
      world.heal().start(1, 2, 3, 4, 5, 6).run(1200);
      const views = world.views();
      expect(views).toHaveLength(1);
      expect(views[0]).not.toContain('->');
      const latest = new Map<string, number>();
      const decided = new Map<number, number>();
      for (const { node, disk, event } of world.changes()) {
        const { epoch, checksum } = event;
        expect(epoch).toBeGreaterThanOrEqual(latest.get(`${node} ${disk}`) ?? 0);
        latest.set(`${node} ${disk}`, epoch);
        // Each epoch has exactly one state.
        expect(decided.get(epoch) ?? checksum).toBe(checksum);
        decided.set(epoch, checksum);
      }
    }),
    { seed: 1, numRuns: scaledTrials(300) },
  );
});
