import { nodeMessages } from '../../../src/node/node';
import { findHealthProblem } from '../../../src/node/cluster/health';
import { FullNodes } from '../../node/support/full-nodes';

const HOUR = 3_600_000;

const guarded = (nodes: number) =>
  new FullNodes(nodes, () => ({
    clockGuard: true,
    hints: { windowTicks: 1000, countTowardW: false },
  }));

function stamping({ reactors }: FullNodes): number[] {
  return [...reactors]
    .flatMap(([address, node]) => (node.store!.store.clock.wall.isTrusted() ? [address] : []))
    .sort((a, b) => a - b);
}

function dropProbes(world: FullNodes): FullNodes {
  world.fate = ({ message }) => Number(message.kind !== 'clockProbe');
  return world.run(3);
}

describe.each([
  [HOUR, 'ahead'],
  [-HOUR, 'behind'],
])('a clock that is off by %i', (skew, direction) => {
  test.each([2, 3, 9])(
    'immediately stops only the skewed node of %i from assigning timestamps, until corrected',
    (size) => {
      const world = guarded(size).skew(skew, 2);
      expect(world.reactor(2).store!.store.clock.wall.isTrusted()).toBe(false);
      expect(stamping(world.run(50))).not.toContain(2);
      expect(stamping(world)).toHaveLength(size - 1);
      expect(findHealthProblem('n2', world.reactor(2).status())).toContain(`3600.0 s ${direction}`);
      expect(stamping(world.skew(0, 2).run(5))).toHaveLength(size);
      expect(world.host(2).events.filter(({ kind }) => kind.startsWith('clock'))).toEqual([
        { kind: 'clockSkewed', direction, ticks: HOUR },
        { kind: 'clockRecovered' },
      ]);
    },
  );

  test('does not stop the node from serving reads and replica writes, even after a reboot', () => {
    const world = guarded(3);
    world.put(1, 'old', 'v', { ttl: 500 });
    world.crash(2, 3).skew(skew, 2).start(2).run(50);
    expect(stamping(world)).toEqual([1]);
    expect(world.put(1, 'new', 'v', { ttl: 500 }).outcome).toBe('ok');
    expect([world.get(2, 'old'), world.get(2, 'new')]).toEqual(['v', 'v']);
    expect(world.run(500).get(2, 'old')).toBe('no such key');
  });

  test('suspends expiry until it is corrected', () => {
    const world = guarded(3);
    world.put(1, 'k', 'v', { ttl: 50 });
    world.crash(2).skew(skew, 2).start(2).run(100);
    expect([world.store(1).expiring, world.store(2).expiring]).toEqual([0, 1]);
    expect(world.skew(0, 2).run(10).store(2).expiring).toBe(0);
  });
});

test('a rejected write never replaces a later one', () => {
  const world = guarded(3).skew(300, 1);
  const rejected = world.operate(1, { operation: 'put', key: 'k', value: 'ahead' });
  expect(rejected).toMatchObject({ outcome: 'fail', reason: 'clock skew' });
  world.skew(0, 1).put(3, 'k', 'after');
  expect([world.get(1, 'k'), world.run(400).get(1, 'k')]).toEqual(['after', 'after']);
});

test('small clock jumps accumulate until they exceed the limit', () => {
  const world = guarded(3).skew(90, 1).run(30);
  expect(stamping(world)).toEqual([1, 2, 3]);
  expect(stamping(world.skew(180, 1))).toEqual([2, 3]);
});

test('the majority decides, even against the only correct clock', () => {
  expect(stamping(guarded(3).skew(HOUR, 1, 2).run(50))).toEqual([1, 2]);
});

test('an isolated node distrusts its clock until a jump is reverted', () => {
  const world = guarded(3).crash(2, 3).run(50);
  expect(stamping(world)).toEqual([1]);
  expect(stamping(world.skew(HOUR, 1).run(100))).toEqual([]);
  expect(stamping(world.skew(0, 1).run(5))).toEqual([1]);
});

test('a node whose clock is unchecked neither assigns timestamps nor evaluates TTLs', () => {
  const world = dropProbes(guarded(3));
  world.put(1, 'k', 'v', { ttl: 500 });
  world.crash(2).skew(HOUR, 2).start(2).run(100);
  expect(world.reactor(2).store!.context.isCheckingClock()).toBe(true);
  expect([world.get(2, 'k'), world.get(1, 'k')]).toEqual(['clock skew', 'v']);
});

test('a starting node that hears only a wrong clock waits for the others, but not for long', () => {
  const world = guarded(3).crash(1, 2, 3).skew(HOUR, 2).start(1, 2).run(10);
  expect(world.reactor(1).status().clock!.state).toBe('unchecked');
  expect(world.run(20).reactor(1).status().clock!.state).toBe('skewed');
  expect(stamping(world.start(3).run(20))).toEqual([1, 3]);
});

test('a starting node also waits for the others if the wrong clock trusts itself', () => {
  const world = guarded(3).crash(1, 3).skew(HOUR, 1, 3).start(1).run(10);
  expect(stamping(world)).toEqual([2]);
  expect(world.reactor(1).status().clock!.state).toBe('unchecked');
  expect(stamping(world.start(3).run(50))).toEqual([1, 3]);
});

test('a write quorum that boots without a majority starts assigning timestamps', () => {
  expect(stamping(guarded(5).crash(1, 2, 3, 4, 5).start(1, 2).run(50))).toEqual([1, 2]);
});

test('replies that are late or addressed to an earlier boot are ignored', () => {
  const world = dropProbes(guarded(3)).run(1000);
  for (const probe of [
    { sentAt: 0, boot: 1 },
    { sentAt: world.now, boot: 0 },
  ]) {
    const reply = { kind: 'clockReply', ...probe, wall: 5, state: 'ok' };
    for (const from of [2, 3]) world.reactor(1).onMessage(from, reply);
    expect(stamping(world)).toContain(1);
  }
});

test('a fast clock does not discard hints', () => {
  const world = guarded(3).crash(3);
  world.put(1, 'k', 'v');
  const since = world.history.length;
  world.fate = ({ message }) => Number(message.kind !== 'want');
  world.skew(HOUR, 1).start(3).run(30);
  expect(world.sentOf('copy', since).map(({ from }) => from)).toContain(1);
});

test('probes and replies round-trip', () => {
  const world = guarded(2);
  for (const kind of ['clockProbe', 'clockReply']) {
    const { message } = world.sentOf(kind)[0]!;
    expect(nodeMessages.decode(nodeMessages.encode(message))).toEqual(message);
  }
});

describe('after all clocks were ahead', () => {
  function withFutureKey(world: FullNodes): FullNodes {
    const all = [...world.reactors.keys()];
    expect(stamping(world.skew(HOUR, ...all).run(30))).toEqual(all);
    expect(world.put(1, 'k', 'ahead').outcome).toBe('ok');
    return world
      .skew(0, ...all)
      .crash(...all)
      .start(...all)
      .run(30);
  }

  test.each([1, 3])('keys on %i nodes can be deleted, set and expired', (size) => {
    const world = withFutureKey(guarded(size));
    expect(world.delete(1, 'k').outcome).toBe('ok');
    expect(world.put(1, 'k', 'after', { ttl: 50 }).outcome).toBe('ok');
    expect([world.get(1, 'k'), world.run(50).get(1, 'k')]).toEqual(['after', 'no such key']);
    expect(world.put(1, 'other', 'v').version.timestamp).toBeLessThan(world.host(1).wallNow());
  });

  test('a node that is not a replica learns which version to supersede', () => {
    const world = withFutureKey(guarded(4));
    const entry = [1, 2, 3, 4].find((node) => world.store(node).keys === 0)!;
    const { reason, version } = world.put(entry, 'k', 'after');
    expect(reason).toBe('stale');
    expect(world.put(entry, 'k', 'after', { above: version }).outcome).toBe('ok');
  });

  test('a replica that missed a future version is repaired', () => {
    expect(withFutureKey(guarded(3).crash(3)).start(3).run(60).store(3).keys).toBe(1);
  });
});
