import fc from 'fast-check';
import { gainersOf } from '../../../src/node/ring/placement/token-ring';
import { RingWorld } from '../../support/ring-world';
import { tries } from '../../support/trials';

const FOUR = '1: 1 2 3 4';

function four(more: Partial<ConstructorParameters<typeof RingWorld>[0]> = {}): RingWorld {
  return new RingWorld({ nodes: 6, owners: 4, ...more }).run(5);
}

test('without a command nobody says anything', () => {
  const world = four().run(200);
  expect(world.views()).toEqual([FOUR]);
  expect(world.recorded).toEqual([]);
  expect(world.simulation.net.counts.sent).toBe(0);
});

test('an owner is first pending and then one, in two epochs, and all agree', () => {
  const world = four({ streamTicks: 30 }).command(2, 'addOwner', 5).run(25);
  expect(world.views([1, 2, 3, 4, 5])).toEqual(['2: 1 2 3 4 -> 1 2 3 4 5']);
  expect(world.run(70).views()).toEqual(['3: 1 2 3 4 5']);
  expect(world.refusals()).toEqual([]);
});

test('an owner that goes is one until those who take its places have what it had', () => {
  const world = four({ streamTicks: 30 }).command(1, 'removeOwner', 4).run(25);
  expect(world.views([1, 2, 3, 4])).toEqual(['2: 1 2 3 4 -> 1 2 3']);
  expect(world.run(70).views()).toEqual(['3: 1 2 3']);
});

test('one that takes the place of another has its tokens, so that nobody else gains', () => {
  const world = four({ streamTicks: 30 }).crash(3).command(1, 'replaceOwner', 5, 3).run(25);
  expect(world.views([1, 2, 4, 5])).toEqual(['2: 1 2 3 4 -> 1 2 4 5']);
  const { current, next } = world.version(1);
  expect(gainersOf(current, next!, 3)).toEqual(new Set([5]));
  world.run(70).start(3).run(40);
  expect(world.views()).toEqual(['3: 1 2 4 5']);
  // Whoever was replaced may come again: in the place that is free now.
  world.command(2, 'addOwner', 3).run(100);
  expect(world.views()).toEqual(['5: 1 2 3 4 5']);
  const places = world.version(6).owners.map(({ address, place }) => place ?? address);
  expect(places).toEqual([1, 2, 5, 4, 3]);
});

test('a movement ends when all who gain by it have what they gain, not before', () => {
  const world = four({ streamTicks: 30 }).command(1, 'removeOwner', 4).run(25).crash(2).run(300);
  expect(world.views()).toEqual(['2: 1 2 3 4 -> 1 2 3']);
  expect(world.start(2).run(100).views()).toEqual(['3: 1 2 3']);
});

test('where nothing is pending the ring is another in one epoch', () => {
  const world = four({ pending: 'none' }).command(2, 'addOwner', 5).run(40);
  expect(world.views()).toEqual(['2: 1 2 3 4 5']);
  world.command(3, 'removeOwner', 1).run(40);
  expect(world.views()).toEqual(['3: 2 3 4 5']);
});

test('whoever went may come again, and whoever came may go', () => {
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
  ['an owner is added', (world) => world.command(1, 'addOwner', 3), 'n1: n3: it is on the ring'],
  [
    'none is removed',
    (world) => world.command(1, 'removeOwner', 5),
    'n1: n5: it is not on the ring',
  ],
  [
    'none is replaced',
    (world) => world.command(1, 'replaceOwner', 5, 6),
    'n1: n6: it is not on the ring',
  ],
  [
    'an owner is to take a place',
    (world) => world.command(1, 'replaceOwner', 2, 3),
    'n1: n2: it is on the ring',
  ],
  [
    'who is being replaced is to go',
    (world) => world.command(1, 'replaceOwner', 5, 3).run(21).command(1, 'removeOwner', 3),
    'n1: n3: a movement is under way',
  ],
  [
    'too few would be left',
    (world) => world.command(1, 'removeOwner', 4).run(90).command(1, 'removeOwner', 3),
    'n1: n3: too few owners would be left',
  ],
])('a command is refused where %s, which changes nothing', (_, tell, refusal) => {
  const world = tell(four()).run(1);
  const before = world.views();
  expect(world.refusals()).toEqual([refusal]);
  expect(world.run(0).views()).toEqual(before);
});

test('whoever is down, and whoever never was an owner, hears of it later', () => {
  const world = four().crash(3).command(1, 'addOwner', 5).run(100);
  world.start(3).run(40);
  expect(world.version(3).epoch).toBe(3);
  expect(world.version(6).epoch).toBe(3);
  expect(world.views()).toEqual(['3: 1 2 3 4 5']);
});

test('a movement whose coordinator is gone is brought to its end by others', () => {
  const world = four({ streamTicks: 30 }).command(1, 'addOwner', 5).run(25).crash(1);
  expect(world.run(70).views()).toEqual(['3: 1 2 3 4 5']);
});

test('a coming that cannot end is taken back by the opposite command, and others can come', () => {
  const world = four({ streamTicks: 30 }).command(1, 'addOwner', 5).run(25).crash(5).run(100);
  expect(world.views()).toEqual(['2: 1 2 3 4 -> 1 2 3 4 5']);
  world.command(3, 'removeOwner', 5).run(40);
  expect(world.views()).toEqual(['3: 1 2 3 4']);
  world.command(1, 'addOwner', 6).run(100).start(5).run(100);
  expect(world.views()).toEqual(['5: 1 2 3 4 6']);
  expect(world.refusals()).toEqual([]);
});

test('so is a going, by whoever is told', () => {
  const world = four({ streamTicks: 30 }).command(1, 'removeOwner', 4).run(25).crash(2).run(100);
  expect(world.views()).toEqual(['2: 1 2 3 4 -> 1 2 3']);
  world.command(3, 'addOwner', 4).run(40);
  expect(world.views()).toEqual(['3: 1 2 3 4']);
  expect(world.refusals()).toEqual([]);
  // It was to gain, and hears that it does not.
  expect(world.start(2).run(100).views()).toEqual(['3: 1 2 3 4']);
});

test('what is over is not taken back: it is another movement', () => {
  const world = four({ streamTicks: 30 }).command(1, 'addOwner', 5).run(9);
  world.command(1, 'removeOwner', 6).run(100).command(1, 'removeOwner', 5).run(25);
  expect(world.views([1])).toEqual(['4: 1 2 3 4 5 -> 1 2 3 4']);
  expect(world.refusals()).toEqual(['n1: n6: it is not on the ring']);
});

describe('whoever is to come or to go while a movement is under way', () => {
  const moved = ({ event }: { event: { moving: readonly number[] } }) => event.moving.join(' ');

  test('waits for its turn, whichever node is told, and holds nobody up', () => {
    const world = four({ streamTicks: 70 }).command(1, 'addOwner', 5).run(30);
    world.command(2, 'addOwner', 6).run(30).command(3, 'removeOwner', 1).run(30);
    expect(world.version(1).epoch).toBe(4);
    // What was streamed by epoch 2 counts in epoch 4: it is the same movement.
    world.run(30);
    expect(world.version(1).owners.map(({ address }) => address)).toEqual([1, 2, 3, 4, 5]);
    expect(world.run(400).views()).toEqual(['7: 2 3 4 5 6']);
    const onSecond = world.changes().filter(({ node }) => node === 2);
    expect(onSecond.map(moved)).toEqual(['5', '5 6', '5 6 1', '6 1', '1', '']);
    expect(world.refusals()).toEqual([]);
  });

  test('does so though messages are lost, and comes once', () => {
    for (const seed of ['1', '2', '3', '4', '5']) {
      const world = four({ seed, loss: 0.4, streamTicks: 60 }).command(1, 'addOwner', 5).run(50);
      world.command(2, 'addOwner', 6).run(900);
      expect(world.views()).toEqual(['5: 1 2 3 4 5 6']);
      expect(world.refusals()).toEqual([]);
    }
  });

  test('need not after all, which may leave too few for another to go', () => {
    const world = four({ replicas: 4, streamTicks: 200 }).command(1, 'addOwner', 5).run(30);
    world.command(1, 'addOwner', 6).command(1, 'removeOwner', 2).command(1, 'removeOwner', 3);
    world.run(90).command(3, 'removeOwner', 6).run(900);
    expect(world.views()).toEqual(['8: 1 3 4 5']);
    expect(world.refusals()).toEqual(['n3: n3: too few owners would be left']);
  });

  test('has its turn when a newcomer that stays away is taken back', () => {
    const world = four().crash(5).command(1, 'addOwner', 5).command(1, 'addOwner', 6);
    expect(world.run(740).views()).toEqual(['3: 1 2 3 4 -> 1 2 3 4 5']);
    expect(world.run(150).views()).toEqual(['5: 1 2 3 4 6']);
    expect(world.refusals()).toEqual(['n1: n5: it was down for too long']);
    expect(world.start(5).run(100).views()).toEqual(['5: 1 2 3 4 6']);
  });
});

test('a newcomer that is gone for good blocks nobody, though there is but one owner', () => {
  const world = new RingWorld({ nodes: 3, owners: 1, replicas: 1 }).run(5).crash(2);
  world.command(1, 'addOwner', 2).run(900).command(1, 'addOwner', 3).run(100);
  expect(world.views()).toEqual(['5: 1 3']);
});

test.each<[string, (world: RingWorld) => RingWorld]>([
  ['was only away for a while, however often', (world) => world.start(5).run(7).crash(5)],
  ['cannot be heard of, for most owners cannot', (world) => world.crash(2, 3).run(700).start(2, 3)],
  ['is waited for by one that restarts', (world) => world.crash(1).start(1)],
])('a newcomer is not taken back that %s', (_, disturb) => {
  const world = four({ streamTicks: 30 }).command(1, 'addOwner', 5).run(25).crash(5).run(700);
  disturb(world).run(700).start(5).run(100);
  expect(world.views()).toEqual(['3: 1 2 3 4 5']);
  expect(world.refusals()).toEqual([]);
});

test('nor is an owner that others wait for, or one that goes', () => {
  const world = four({ streamTicks: 30 }).command(1, 'removeOwner', 4).run(25).crash(2, 4);
  expect(world.run(2000).views()).toEqual(['2: 1 2 3 4 -> 1 2 3']);
});

test('a node that restarts goes by no older version than before, though it hears of none', () => {
  const world = four().command(1, 'addOwner', 5).run(90).crash(2).cut(2).start(2).run(5);
  expect(world.version(2).epoch).toBe(3);
});

describe('where nodes are apart', () => {
  test('only the side with most owners decides; the other does what it was told when they meet', () => {
    const world = four().cut(1, 5, 6).command(1, 'addOwner', 5).command(3, 'removeOwner', 4);
    world.run(200);
    expect(world.views([1, 5, 6])).toEqual([FOUR]);
    expect(world.views([2, 3, 4])).toEqual(['2: 1 2 3 4 -> 1 2 3']);
    expect(world.heal().run(200).views()).toEqual(['5: 1 2 3 5']);
    expect(world.refusals()).toEqual([]);
  });

  test('nobody does where no side has most', () => {
    const world = four().cut(1, 2, 5).command(1, 'addOwner', 5).command(3, 'addOwner', 6).run(200);
    expect(world.views()).toEqual([FOUR]);
    expect(world.heal().run(300).views()).toEqual(['5: 1 2 3 4 5 6']);
    expect(world.refusals()).toEqual([]);
  });
});

test('of commands at once, to all nodes, none is lost', () => {
  for (const seed of ['1', '2', '3', '4', '5']) {
    const world = new RingWorld({ seed, nodes: 10, owners: 5 }).run(5);
    for (const by of [1, 2, 3, 4, 5]) world.command(by, 'addOwner', by + 5);
    world.command(6, 'removeOwner', 1).command(7, 'removeOwner', 1);
    expect(world.run(1500).views()).toEqual(['13: 2 3 4 5 6 7 8 9 10']);
    expect(world.refusals()).toEqual([]);
  }
});

describe('an owner that has lost its disk', () => {
  test('may vote again once something is decided that it has proposed since', () => {
    const world = new RingWorld({ nodes: 4, owners: 3, replicas: 2 }).run(5);
    world.crash(2).wipe(2).start(2).run(60);
    expect(world.views()).toEqual(['2: 1 2 3']);
    // Now it makes a majority with the one that is left.
    world.crash(3).command(1, 'replaceOwner', 4, 3).run(100);
    expect(world.views()).toEqual(['4: 1 2 4']);
  });

  test('does not vote before, lest it undo what it had a part in', () => {
    const world = new RingWorld({ nodes: 5, owners: 3, replicas: 2 }).run(5);
    world.cut(1, 2, 4).command(1, 'addOwner', 4).run(100);
    expect(world.views([1, 2, 4])).toEqual(['3: 1 2 3 4']);
    world.crash(2).wipe(2).cut(1, 4).start(2).command(2, 'addOwner', 5).run(300);
    expect(world.views([2, 3, 5])).toEqual(['1: 1 2 3']);
    expect(world.heal().run(300).views()).toEqual(['6: 1 2 3 4 5']);
  });

  test('votes as before where all others have, too', () => {
    for (const seed of ['1', '2', '3', '4', '5']) {
      const world = new RingWorld({ seed, nodes: 4, owners: 3, replicas: 2, loss: 0.2 }).run(5);
      world.crash(1, 2, 3).wipe(1, 2, 3).start(1).run(30).start(2, 3);
      world.command(2, 'addOwner', 4).run(400);
      expect(world.views().map((view) => view.replace(/^\d+/, ''))).toEqual([': 1 2 3 4']);
    }
  });

  test('need not ask where it owns the ring alone', () => {
    const world = new RingWorld({ nodes: 2, owners: 1, replicas: 1 }).run(5);
    world.crash(1).wipe(1).start(1).command(1, 'addOwner', 2).run(100);
    expect(world.views()).toEqual(['4: 1 2']);
  });
});

/** What may happen to the nodes, one thing after another. */
const anyThing = fc.oneof(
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

test('under loss, cuts and crashes epochs never go back, and in the end all agree and nothing moves', () => {
  const things = fc.array(fc.record({ thing: anyThing, wait: fc.nat(40) }), { maxLength: 14 });
  fc.assert(
    fc.property(things, fc.nat(3), fc.nat(9), fc.nat(6), (list, loss, seed, storeTicks) => {
      const world = four({ loss: loss / 10, seed: `${seed}`, storeTicks });
      for (const { thing, wait } of list) {
        if (thing.do === 'crash') world.crash(thing.node);
        // Of those that have forgotten their votes more than one at a time may be too many.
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
        // Of each epoch there is one state.
        expect(decided.get(epoch) ?? checksum).toBe(checksum);
        decided.set(epoch, checksum);
      }
    }),
    { seed: 1, numRuns: tries(300) },
  );
});
