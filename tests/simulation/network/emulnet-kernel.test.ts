/** The network as nodes see it, tested through the kernel with a toy protocol. */

import { cutBetween, type LinkRule } from '../../../src/simulation/network/links';
import type { NetworkOptions } from '../../../src/simulation/network/emulnet';
import type { Kernel } from '../../../src/simulation/kernel';
import {
  constant,
  EventRecorder,
  PING,
  scripted,
  simulation,
  TOY_TICKS,
  toyRun,
} from '../../support/toy-protocol';

const LINK_12 = { from: [1], to: [2] };

/** Sets up three nodes that send each other the current tick in ticks 1 to 19. */
function chatter(network: Partial<NetworkOptions> = {}) {
  const heard: { from: number; to: number; sent: number; at: number; boot: number }[] = [];
  const reactor = scripted({
    start: (host) => host.setTimer(1, PING),
    timer: (host) => {
      const now = host.monotonicNow();
      for (const to of [1, 2, 3]) {
        if (to !== host.self) host.send(to, { kind: 'ping', number: now });
      }
      if (now < 19) host.setTimer(1, PING);
    },
    message: (host, from, message) => {
      const sent = (message as { number: number }).number;
      heard.push({ from, to: host.self, sent, at: host.monotonicNow(), boot: host.boot });
      return true;
    },
  });
  const world = simulation(reactor, { network });
  const at = (time: number, action: () => void) => {
    world.at(time, 'faults', action);
  };
  /** The messages delivered on a link, as `sent>arrived`. */
  const link = (from: number, to: number) =>
    heard
      .filter((each) => each.from === from && each.to === to)
      .map(({ sent, at: arrived }) => `${sent}>${arrived}`);
  for (const node of [1, 2, 3]) world.start(node);
  return { world, heard, at, link };
}

/** Applies rules to the messages sent after tick `first`, up to and including tick `last`. */
function ruleDuring(world: Kernel, first: number, last: number, rules: LinkRule[]): void {
  world.at(first, 'faults', () => {
    rules.forEach((rule, i) => {
      world.net.addRule(`rule ${i} of ${first}`, rule);
    });
  });
  world.at(last, 'faults', () => {
    rules.forEach((_rule, i) => {
      world.net.removeRule(`rule ${i} of ${first}`);
    });
  });
}

/** The expected deliveries on a one-tick link that drops messages sent from `first` to `last`. */
function allBut(first: number, last: number): string[] {
  return [...Array(19).keys()]
    .map((i) => i + 1)
    .filter((tick) => tick < first || tick > last)
    .map((tick) => `${tick}>${tick + 1}`);
}

describe('a partition', () => {
  test('blocks messages between groups, but not within a group, until it heals', () => {
    const { world, link } = chatter();
    ruleDuring(world, 5, 10, cutBetween([[1, 3], [2]], false));
    world.advance(50);
    const parted = [link(1, 2), link(2, 1), link(3, 2), link(2, 3)];
    expect(parted).toEqual(Array(4).fill(allBut(6, 10)));
    expect(link(1, 3)).toEqual(allBut(0, 0));
    expect(link(3, 1)).toEqual(allBut(0, 0));
    expect(world.net.counts).toMatchObject({ lost: 0, dropped: { cut: 20 } });
  });

  test('that is one-way blocks only messages from the first group', () => {
    const { world, link } = chatter();
    ruleDuring(world, 5, 10, cutBetween([[1], [2, 3]], true));
    world.advance(50);
    expect([link(1, 2), link(1, 3)]).toEqual([allBut(6, 10), allBut(6, 10)]);
    expect([link(2, 1), link(3, 1), link(2, 3)]).toEqual(Array(3).fill(allBut(0, 0)));
  });

  test('lets in-flight messages arrive', () => {
    const { world, link } = chatter({ delay: constant(4) });
    ruleDuring(world, 5, 50, cutBetween([[1], [2]], false));
    world.advance(60);
    expect(link(1, 2)).toEqual(['1>5', '2>6', '3>7', '4>8', '5>9']);
  });

  test('stays in effect when an overlapping partition heals', () => {
    const { world, link } = chatter();
    ruleDuring(world, 5, 10, cutBetween([[1], [2, 3]], false));
    ruleDuring(world, 8, 12, cutBetween([[1, 3], [2]], false));
    world.advance(50);
    expect(link(1, 2)).toEqual(allBut(6, 12));
    expect(link(1, 3)).toEqual(allBut(6, 10));
    expect(link(3, 2)).toEqual(allBut(9, 12));
  });
});

describe('held messages', () => {
  const HOLD = [{ ...LINK_12, hold: true }];

  test('arrive in order, with the delay counted from the release', () => {
    const { world, link } = chatter({ delay: constant(3) });
    ruleDuring(world, 5, 10, HOLD);
    world.advance(50);
    const early = ['1>4', '2>5', '3>6', '4>7', '5>8'];
    const held = ['6>13', '7>13', '8>13', '9>13', '10>13'];
    expect(link(1, 2).slice(0, 11)).toEqual([...early, ...held, '11>14']);
    expect(link(1, 2).length).toBe(19);
    expect(link(2, 1)).toContain('7>10');
  });

  test('are dropped on release if their receiver crashed or restarted during the hold', () => {
    for (const restart of [false, true]) {
      const { world, heard, at } = chatter();
      ruleDuring(world, 5, 15, HOLD);
      at(10, () => {
        world.crash(2);
        if (restart) world.start(2);
      });
      world.advance(15);
      const before = world.net.counts.dropped['nobody there'];
      world.advance(16);
      // Messages sent in ticks 6 to 10 are dropped, and so are 11 to 15 if the node stays down.
      const stale = heard.filter(({ from, to, at: now }) => from === 1 && to === 2 && now === 16);
      expect(stale.map(({ sent }) => sent)).toEqual(restart ? [11, 12, 13, 14, 15] : []);
      const purged = world.net.counts.dropped['nobody there'] - before;
      // If node 2 stays down, one message from node 3 is dropped too.
      expect(purged).toBe(restart ? 5 : 11);
    }
  });

  test('reach a node that first starts during the hold', () => {
    const heard: number[] = [];
    const reactor = scripted({
      start: (host) => {
        if (host.self === 1) host.send(2, { kind: 'ping', number: 1 });
      },
      message: (host) => {
        heard.push(host.monotonicNow());
        return true;
      },
    });
    const world = simulation(reactor);
    world.net.addRule('hold', { ...LINK_12, hold: true });
    world.start(1);
    world.at(5, 'faults', () => {
      world.start(2);
      world.net.removeRule('hold');
    });
    world.advance(9);
    expect(heard).toEqual([6]);
  });

  test('are limited by maxInFlight', () => {
    const { world } = chatter({ maxInFlight: 30 });
    world.at(0, 'faults', () => {
      world.net.addRule('hold', { from: 'all', to: 'all', hold: true });
    });
    world.advance(50);
    expect(world.net.counts).toMatchObject({ sent: 114, delivered: 0 });
    expect(world.net.counts.dropped['network full']).toBe(84);
    world.net.removeRule('hold');
    world.advance(60);
    expect(world.net.counts.delivered).toBe(30);
  });
});

describe('link capacity', () => {
  test('limits the number of messages in flight on the link', () => {
    const { world, link } = chatter({ delay: constant(4), linkCapacity: 3 });
    world.advance(50);
    // Every fourth message finds the link full. Within a tick, arrivals come before sends.
    expect(link(1, 2).map((each) => Number.parseInt(each))).toEqual([
      1, 2, 3, 5, 6, 7, 9, 10, 11, 13, 14, 15, 17, 18, 19,
    ]);
    expect(world.net.counts.dropped['link full']).toBe(6 * 4);
  });

  test('counts earlier messages that are in flight or queued for a paused node', () => {
    const { world, link, at } = chatter({ delay: constant(3) });
    at(3, () => {
      world.pause(2);
    });
    at(5, () => {
      world.net.addRule('narrow', { ...LINK_12, capacity: 6 });
    });
    at(8, () => {
      world.resume(2);
    });
    world.advance(8);
    // Messages 1 to 5 predate the rule. The sixth fills the link until node 2 resumes.
    expect(world.net.counts.dropped['link full']).toBe(2);
    world.advance(50);
    expect(link(1, 2).map((each) => Number.parseInt(each))).toEqual([
      1, 2, 3, 4, 5, 6, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19,
    ]);
  });
});

describe('duplicates', () => {
  test('are delivered separately, both caused by the same send event', () => {
    const { world, link } = chatter();
    const keeper = new EventRecorder(['sent', 'delivered']);
    world.subscribe(keeper);
    world.net.addRule('twice', { ...LINK_12, duplicate: 1 });
    world.advance(50);
    expect(link(1, 2).length).toBe(2 * 19);
    expect(link(2, 1).length).toBe(19);
    const sent = keeper.seen.filter(
      ({ kind, node, a }) => kind === 'sent' && node === 1 && a === 2,
    );
    const causes = keeper.seen
      .filter(({ kind, node, a }) => kind === 'delivered' && node === 2 && a === 1)
      .map(({ cause }) => cause);
    expect(causes).toEqual(sent.flatMap(({ id }) => [id, id]));
    expect(sent).toHaveLength(19);
  });

  test('are dropped like any message if the receiver is down', () => {
    const { world, at } = chatter({ duplicate: 1 });
    at(5, () => {
      world.crash(2);
    });
    world.advance(6);
    expect(world.net.counts.dropped['nobody there']).toBe(2 * 2);
  });
});

test('a reordered message is overtaken by the next', () => {
  const { world, link } = chatter({ delay: constant(2) });
  ruleDuring(world, 5, 6, [{ ...LINK_12, reorder: 1 }]);
  world.advance(50);
  const arrivals = link(1, 2);
  expect(arrivals.indexOf('6>10')).toBe(arrivals.indexOf('8>10') - 1);
  expect(arrivals.indexOf('7>9')).toBeLessThan(arrivals.indexOf('6>10'));
});

test('a targeted loss affects only the targeted message', () => {
  const run = (lose: boolean) => {
    const { world, heard } = chatter({ duplicate: 0.3, reorder: 0.3 });
    if (lose) world.net.lose(1, 2, 7, 0);
    world.advance(50);
    return { heard, lost: world.net.counts.lost };
  };
  const with_ = run(true);
  const without = run(false);
  expect(with_.lost).toBe(1);
  expect(with_.heard).toEqual(
    without.heard.filter(({ from, to, sent }) => from !== 1 || to !== 2 || sent !== 7),
  );
  expect(with_.heard.length).toBeLessThan(without.heard.length);
});

describe('a run with every network fault', () => {
  const network: Partial<NetworkOptions> = {
    delay: { distribution: 'exponential', floorTicks: 1, meanTicks: 4 },
    duplicate: 0.1,
    reorder: 0.1,
    linkCapacity: 4,
  };
  function everything(seed: string, change?: (world: Kernel) => void) {
    const world = toyRun({ seed, network });
    ruleDuring(
      world,
      60,
      90,
      cutBetween(
        [
          [1, 2],
          [3, 4, 5],
        ],
        false,
      ),
    );
    ruleDuring(world, 100, 130, [{ from: [2], to: 'all', hold: true }]);
    ruleDuring(world, 140, 180, [{ from: 'all', to: [3], loss: 0.5, delay: constant(6) }]);
    change?.(world);
    world.advance(TOY_TICKS);
    return world;
  }
  const print = (world: Kernel) => world.log.fingerprint.toString();

  test('is the same for the same seed and differs for another seed', () => {
    expect(print(everything('a'))).toBe(print(everything('a')));
    expect(print(everything('a'))).not.toBe(print(everything('b')));
  });

  test('accounts for every message and duplicate', () => {
    const world = everything('a');
    // Crash all nodes, so that the network drains.
    for (const node of world.upNodes()) world.crash(node);
    world.advance(TOY_TICKS + 1000);
    const { sent, duplicated, delivered, lost, dropped } = world.net.counts;
    const refused = Object.values(dropped).reduce((sum, count) => sum + count, 0);
    expect(delivered + lost + refused - dropped['unknown kind']).toBe(sent + duplicated);
    expect(Math.min(duplicated, lost, dropped.cut, dropped['link full'])).toBeGreaterThan(0);
  });

  test('is not changed by an empty rule or a rule for a nonexistent node', () => {
    const silent = everything('a', (world) => {
      world.net.addRule('nobody', { from: [99], to: 'all', cut: true, capacity: 1 });
      world.net.addRule('nothing', { from: 'all', to: 'all' });
    });
    expect(print(silent)).toBe(print(everything('a')));
  });
});
