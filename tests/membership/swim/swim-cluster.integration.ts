/** Membership guarantees of SWIM and Lifeguard, tested on simulated clusters. */

import '../../../src/jest';
import { LIFEGUARD_LAN, LIFEGUARD_LOCAL, SWIM } from '../../../src/membership/swim/swim-options';
import { SwimCluster, type SwimClusterOptions } from '../support/swim-cluster';
import { scaledTrials } from '../../support/trials';

const SECOND = 1000;
const PROTOCOLS = [
  ['swim', SWIM],
  ['lifeguard', LIFEGUARD_LAN],
  ['lifeguard, local', LIFEGUARD_LOCAL],
] as const;

const TROUBLE: SwimClusterOptions['network'] = {
  delay: { distribution: 'uniform', minTicks: 1, maxTicks: 60 },
  loss: { probability: 0.3, firstTick: 0, lastTick: 120 * SECOND },
  duplicate: 0.3,
  reorder: 0.3,
};

describe.each(PROTOCOLS)('%s', (_, parameters) => {
  const cluster = (options: Partial<SwimClusterOptions> = {}) =>
    new SwimCluster({ seed: 'cluster', nodes: 20, parameters, ...options });
  const converged = (options: Partial<SwimClusterOptions> = {}) =>
    cluster({ converged: true, ...options })
      .startAll()
      .run(3 * SECOND);
  const removals = (group: SwimCluster) => group.recorded('removed').length;

  test('joining nodes appear in every view, and none is suspected', () => {
    // Run for a full probe round, which reaches any node that gossip missed.
    const group = cluster()
      .startAll()
      .run(25 * SECOND);
    expect(group.disagreeing()).toEqual([]);
    expect(group.recorded('joined')).toHaveLength(20 * 20);
    expect(group.recorded('groupStarted')).toHaveLength(1);
    expect(group.recorded('joinTried')).toHaveLength(19);
    expect(group.recorded('suspected')).toEqual([]);
  });

  test('only a crashed node is suspected and then removed by all', () => {
    const group = converged();
    const crashed = group.now;
    group.crash(7).run(16 * SECOND);
    expect(group.disagreeing()).toEqual([]);
    expect(removals(group)).toBe(19);
    expect(group.recorded('suspected', { member: 7 })).toHaveLength(19);
    const times = group.recorded('removed', { member: 7 }).map(({ time }) => time - crashed);
    expect(Math.min(...times)).toBeGreaterThan(3 * SECOND);
  });

  test('no node is suspected in a healthy cluster', () => {
    const group = converged().run(120 * SECOND);
    expect(group.recorded('suspected')).toEqual([]);
    // Each node sends one ping per period.
    expect(group.sent('ping')).toBeLessThanOrEqual(20 * 124);
    expect(group.sent('news')).toBe(0);
  });

  test('a member that leaves is promptly removed from every view and never suspected', () => {
    const group = converged();
    group.simulation.leave(7);
    group.run(4 * SECOND);
    expect(group.disagreeing()).toEqual([]);
    expect(group.recorded('left', { member: 7 })).toHaveLength(19);
    expect(group.recorded('suspected')).toEqual([]);
    // Nodes that miss the gossip learn of the restart through push-pull.
    group.start(7).run(40 * SECOND);
    expect(group.disagreeing()).toEqual([]);
    expect(group.row(7, 3)).toMatchObject({ state: 'alive', incarnation: 65_536 });
  });

  test.each([1, 3000, 7000, 20_000])('a restart %i ticks after a crash is seen by all', (ticks) => {
    const group = converged().crash(7).run(ticks);
    group.start(7).run(20 * SECOND);
    expect(group.disagreeing()).toEqual([]);
    for (let node = 1; node <= 20; node++) {
      expect(group.row(7, node)?.incarnation).toBeGreaterThanOrEqual(65_536);
      if (node === 7) continue;
      const about = group.notifications[node]!.filter((line) => line.split(' ')[1] === 'n7');
      expect(about.at(-1)).toBe(
        about.includes('removed n7') ? 'joined n7 65536' : 'returned n7 65536',
      );
    }
  });

  test('the only introducer rejoins its group after a short or long outage', () => {
    for (const ticks of [10, 30_000]) {
      const group = converged({ parameters: { ...parameters, healIntervalTicks: 10_000 } });
      group.crash(1).run(ticks);
      group.start(1).run(40 * SECOND);
      expect(group.disagreeing()).toEqual([]);
    }
  });

  test('a pause shorter than the suspicion timeout causes no removal', () => {
    const group = converged();
    group.simulation.pause(7);
    group.run(4 * SECOND);
    group.simulation.resume(7);
    group.run(20 * SECOND);
    expect(group.recorded('suspected', { member: 7 }).length).toBeGreaterThan(0);
    expect(group.recorded('aliveAgain', { member: 7 })).toHaveLength(
      group.recorded('suspected', { member: 7 }).length,
    );
    expect(removals(group)).toBe(0);
    expect(group.disagreeing()).toEqual([]);
  });

  test('a member that was removed while paused rejoins with a newer incarnation', () => {
    const group = converged();
    group.simulation.pause(7);
    group.run(40 * SECOND);
    expect(group.recorded('removed', { member: 7 })).toHaveLength(19);
    group.simulation.resume(7);
    group.run(40 * SECOND);
    expect(group.disagreeing()).toEqual([]);
    expect(group.row(7, 3)?.incarnation).toBeGreaterThan(0);
  });

  test.each([
    [true, 30],
    [true, 100],
    [false, 100],
  ])('a partition merges only if healing is on (heal: %s, %i s)', (heal, seconds) => {
    const group = converged({ parameters: { ...parameters, heal } });
    group.cut(1, 2, 3, 4, 5, 6, 7, 8).run(seconds * SECOND);
    expect(group.view(1)).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
    expect(group.view(20)).toHaveLength(12);
    group.heal().run(120 * SECOND);
    if (heal) expect(group.disagreeing()).toEqual([]);
    else expect([group.view(1).length, group.view(20).length]).toEqual([8, 12]);
  });

  test('a node that all others have removed rejoins after the partition heals', () => {
    const group = converged()
      .cut(7)
      .run(400 * SECOND);
    expect(group.view(7)).toEqual([7]);
    group.heal().run(120 * SECOND);
    expect(group.disagreeing()).toEqual([]);
  });

  test('groups started by different introducers merge, even if one introducer never starts', () => {
    const introducers = [1, 2, 21];
    const options = {
      nodes: 21,
      introducers,
      parameters: { ...parameters, healIntervalTicks: 5000 },
    };
    const group = cluster(options).cut(1, 3, 5, 7, 9);
    for (let node = 1; node <= 20; node++) group.start(node);
    group.run(20 * SECOND);
    expect(group.view(1)).toEqual([1, 3, 5, 7, 9]);
    expect(group.view(2)).toHaveLength(15);
    group.heal().run(60 * SECOND);
    expect(group.disagreeing()).toEqual([]);
  });

  test.seeds(scaledTrials(8))(
    'views converge after duplication, delay, reordering and 30% loss',
    ({ seed }) => {
      const group = cluster({ seed, network: TROUBLE })
        .startAll()
        .run(60 * SECOND);
      group.crash(7, 11).run(60 * SECOND);
      // The loss ends here.
      group.run(120 * SECOND);
      expect(group.disagreeing()).toEqual([]);
    },
  );
});

/**
 * In larger clusters, gossip occasionally misses a node, which may then falsely remove a member.
 */
test.seeds(10)('Lifeguard removes no member from a small cluster at 10% loss', ({ seed }) => {
  const loss = { probability: 0.1, firstTick: 0, lastTick: Infinity };
  // With reliable pings, almost no member would be suspected.
  const parameters = { reliablePingTicks: 0 };
  const group = new SwimCluster({ seed, nodes: 10, network: { loss }, parameters });
  group.startAll().run(120 * SECOND);
  expect(group.disagreeing()).toEqual([]);
  expect(group.recorded('suspected').length).toBeGreaterThan(0);
  expect(group.recorded('removed')).toEqual([]);
});

test('Lifeguard cuts the false removals caused by a slow node tenfold', () => {
  const removals = (parameters: typeof SWIM) => {
    const group = new SwimCluster({ seed: 'late', nodes: 32, converged: true, parameters });
    group.startAll().run(5 * SECOND);
    const delay = { distribution: 'constant', ticks: 8 * SECOND } as const;
    group.simulation.net.addRule('late', { from: 'all', to: [9], delay });
    group.run(60 * SECOND).simulation.net.removeRule('late');
    group.run(60 * SECOND);
    expect(group.disagreeing()).toEqual([]);
    return group.events.filter(({ kind, member }) => kind === 'removed' && member !== 9).length;
  };
  const swim = removals(SWIM);
  const lifeguard = removals(LIFEGUARD_LAN);
  expect(swim).toBeGreaterThan(10);
  expect(lifeguard * 10).toBeLessThan(swim);
});

test('the same seed gives the same run', () => {
  const fingerprint = (seed: string) => {
    const group = new SwimCluster({ seed, nodes: 12, converged: true });
    group
      .startAll()
      .run(2 * SECOND)
      .crash(3)
      .run(20 * SECOND);
    return group.simulation.log.fingerprint.toString();
  };
  expect(fingerprint('one')).toBe(fingerprint('one'));
  expect(fingerprint('one')).not.toBe(fingerprint('two'));
});
