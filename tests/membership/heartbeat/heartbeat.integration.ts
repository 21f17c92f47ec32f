import '../../../src/jest';
import type { Host, Reactor } from '../../../src/host/host';
import { fanOutFor } from '../../../src/membership/heartbeat/fan-out';
import { Heartbeat, type HeartbeatOptions } from '../../../src/membership/heartbeat/heartbeat';
import {
  type HeartbeatMessage,
  bytesForRows,
  heartbeatMessages,
} from '../../../src/membership/heartbeat/heartbeat-messages';
import { countRows, packRow, type Rows, widen } from '../../../src/membership/heartbeat/rows';
import { type MemberTable, OWN_ROW } from '../../../src/membership/heartbeat/member-table';
import type { MembershipEvent } from '../../../src/membership/core/membership-events';
import type { Message } from '../../../src/host/base/message';
import { RandomRoot } from '../../../src/simulation/random';
import { rowsOf } from '../../support/protocol-arbitraries';
import type { Sent } from '../../host/support/fake-host';
import { FakeWorld } from '../../hash-table/support/fake-world';

const TFAIL = 5;
const TREMOVE = 20;
const OPTIONS: HeartbeatOptions = {
  introducers: [1],
  periodTicks: 1,
  failTicks: TFAIL,
  removeTicks: TREMOVE,
  joinRetryTicks: 5,
  fanOut: 'auto' as const,
  incarnations: 'kept' as const,
  heal: true,
};

/** Runs the heartbeat protocol as a complete reactor and logs its listener calls. */
class Member implements Reactor {
  readonly told: string[] = [];
  readonly heartbeat: Heartbeat;

  constructor(host: Host, options: HeartbeatOptions) {
    const tell = (what: string) => (member: number, incarnation?: number) => {
      this.told.push(
        [what, `n${member}`, incarnation].filter((part) => part !== undefined).join(' '),
      );
    };
    this.heartbeat = new Heartbeat(host, options, {
      joined: tell('joined'),
      returned: tell('returned'),
      suspected: tell('suspected'),
      aliveAgain: tell('aliveAgain'),
      removed: tell('removed'),
      left: tell('left'),
    });
  }

  start(): void {
    this.heartbeat.start();
  }

  leave(): void {
    this.heartbeat.leave();
  }

  onMessage(from: number, message: Message): boolean {
    return this.heartbeat.onMessage(from, message);
  }

  onTimer(...[kind]: Parameters<Reactor['onTimer']>): void {
    this.heartbeat.onTimer(kind);
  }

  onDisk(): void {
    throw new Error('membership has no disk');
  }

  onCommand(): void {
    throw new Error('membership has no clients');
  }

  inspect(): { member: number; incarnation: number; heartbeat: number; state: string }[] {
    return this.heartbeat.inspect() as ReturnType<Member['inspect']>;
  }
}

class Group extends FakeWorld<Member> {
  constructor(options: Partial<HeartbeatOptions> = {}, seed?: string, maxMessageBytes = 3983) {
    super(
      (host) => new Member(host, { ...OPTIONS, ...options }),
      (host) => {
        host.maxMessageBytes = maxMessageBytes;
      },
      seed,
    );
  }

  view(node: number): number[] {
    return [...this.reactor(node).heartbeat.view.members()].sort((a, b) => a - b);
  }

  /** The running nodes whose view differs from the set of running nodes. */
  get disagreeing(): number[] {
    const up = [...this.reactors.keys()].sort((a, b) => a - b).join();
    return [...this.reactors.keys()].filter((node) => this.view(node).join() !== up);
  }

  incarnation(node: number, seenBy: number): number | undefined {
    return this.reactor(seenBy)
      .inspect()
      .find(({ member }) => member === node)?.incarnation;
  }

  /** Partitions `nodes` from the rest of the group. */
  cutOff(...nodes: number[]): this {
    this.fate = ({ from, to }) => (nodes.includes(from) === nodes.includes(to) ? 1 : 0);
    return this;
  }

  heal(): this {
    this.fate = () => 1;
    return this;
  }

  /** The listener calls about `member` on all other nodes. */
  toldOf(member: number): string[] {
    return [...this.reactors].flatMap(([node, { told }]) =>
      node === member ? [] : told.filter((line) => line.split(' ')[1] === `n${member}`),
    );
  }

  deliver(to: number, from: number, message: HeartbeatMessage): this {
    this.reactor(to).onMessage(from, message);
    return this;
  }
}

const TEN = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];

function ten(options?: Partial<HeartbeatOptions>, seed?: string): Group {
  return new Group(options, seed).start(...TEN).run(15);
}

const gossip = (rows: Rows): HeartbeatMessage => ({ kind: 'gossip', rows });

function rowCount(sent: Sent): number {
  const { rows } = sent.message as Extract<HeartbeatMessage, { kind: 'gossip' }>;
  return countRows(rows);
}

describe('joining', () => {
  test('every node is notified of every member exactly once', () => {
    const group = ten();
    expect(group.disagreeing).toEqual([]);
    for (const node of TEN) {
      const joined = group.reactor(node).told.filter((line) => line.startsWith('joined'));
      expect(joined.sort()).toEqual(TEN.map((member) => `joined n${member} 0`).sort());
      expect(group.reactor(node).told).toHaveLength(10);
    }
  });

  test('is recorded in events, which show the node that started the group', () => {
    const group = new Group().start(1, 2).run(5);
    const kinds = (node: number) => group.host(node).events.map(({ kind }) => kind);
    expect(kinds(1)).toEqual(['groupStarted', 'joined', 'joined']);
    expect(kinds(2)).toEqual(['joinTried', 'joined', 'joined']);
  });

  test('is retried until the introducer responds', () => {
    const group = new Group().start(2).run(47);
    const asked = group.sentOf('joinRequest');
    expect(asked).toHaveLength(10);
    expect(asked.every(({ to }) => to === 1)).toBe(true);
    group.start(1).run(20);
    expect(group.disagreeing).toEqual([]);
    const answered = group.history.length;
    group.run(50);
    expect(group.sentOf('joinRequest', answered)).toEqual([]);
  });

  test('succeeds even if most requests and replies are lost', () => {
    const draw = new RandomRoot('lost').stream('joining');
    const group = new Group();
    group.fate = ({ message }) => (message.kind === 'gossip' || draw.below(5) === 0 ? 1 : 0);
    group.start(...TEN).run(200);
    expect(group.disagreeing).toEqual([]);
  });

  test('works through any of several introducers', () => {
    const group = new Group({ introducers: [1, 2, 3] }).start(3, 4, 5).run(10);
    expect(group.disagreeing).toEqual([]);
  });

  test('splits a large member table into replies that fit the message limit', () => {
    const all = Array.from({ length: 1000 }, (_, i) => i + 1);
    const group = new Group().start(1);
    const rows = all.slice(1, 999).map((id) => [id, 0, 1] as const);
    for (let i = 0; i < rows.length; i += 200) {
      group.deliver(1, 2, gossip(rowsOf(...rows.slice(i, i + 200))));
    }
    group.host(1).take();
    group.deliver(1, 1000, { kind: 'joinRequest', incarnation: 0, heartbeat: 3 });
    const replies = group.host(1).take();
    expect(replies.map(({ to, message }) => [to, message.kind])).toEqual(
      Array(4).fill([1000, 'joinReply']),
    );
    for (const { message } of replies) {
      expect(heartbeatMessages.encode(message).length).toBeLessThanOrEqual(3983);
    }
    const joining = new Group().start(1000);
    for (const { message } of replies) joining.deliver(1000, 1, message as HeartbeatMessage);
    expect(joining.view(1000)).toEqual(all);
  });

  test('works with a message limit of 100 bytes', () => {
    const group = new Group({}, undefined, 100).start(...TEN, 11, 12, 13, 14, 15, 16).run(60);
    expect(group.disagreeing).toEqual([]);
    expect(group.history.filter(({ message }) => heartbeatMessages.size(message) > 100)).toEqual(
      [],
    );
    expect(group.toldOf(3).filter((line) => line.startsWith('removed'))).toEqual([]);
  });
});

describe('a member that stops sending heartbeats', () => {
  test('is suspected by all after the failure timeout and removed after the removal timeout', () => {
    const group = ten().crash(4);
    const crashed = group.now;
    const when = (what: string) => TEN.filter((n) => n !== 4).map((n) => at(group, n, what));
    const at = (of: Group, node: number, what: string) =>
      of.reactor(node).told.includes(what) ? of.now - crashed : undefined;
    const seen = { suspected: new Set<unknown>(), removed: new Set<unknown>() };
    const before = { suspected: Infinity, removed: Infinity };
    for (let tick = 1; tick <= TREMOVE + 10; tick++) {
      group.run(1);
      for (const what of ['suspected', 'removed'] as const) {
        if (when(`${what} n4`).some((time) => time !== undefined)) {
          before[what] = Math.min(before[what], tick);
        }
        if (when(`${what} n4`).every((time) => time !== undefined)) seen[what].add(tick);
      }
    }
    expect(before.suspected).toBeGreaterThanOrEqual(TFAIL);
    expect(before.removed).toBeGreaterThanOrEqual(TREMOVE);
    expect(Math.min(...([...seen.suspected] as number[]))).toBeLessThanOrEqual(TFAIL + 5);
    expect(Math.min(...([...seen.removed] as number[]))).toBeLessThanOrEqual(TREMOVE + 5);
    expect(group.disagreeing).toEqual([]);
  });

  test('is removed exactly once by each node, and no live member is removed', () => {
    const group = ten().crash(2, 3, 4, 5, 6).run(300);
    for (const node of [1, 7, 8, 9, 10]) {
      const removed = group.reactor(node).told.filter((line) => line.startsWith('removed'));
      expect(removed.sort()).toEqual([
        'removed n2',
        'removed n3',
        'removed n4',
        'removed n5',
        'removed n6',
      ]);
    }
  });

  test('is omitted from gossip while suspected', () => {
    const group = ten()
      .crash(4)
      .run(TFAIL + 4);
    const before = group.history.length;
    group.run(5);
    for (const { message } of group.sentOf('gossip', before)) {
      const { words, start, end } = widen((message as { rows?: Rows }).rows!);
      const ids = [...words.subarray(start, end)].filter((_, i) => i % 3 === 0);
      expect(ids).not.toContain(4);
    }
  });

  test('is marked alive on a newer heartbeat, without a new incarnation', () => {
    const group = ten()
      .cutOff(4)
      .run(TFAIL + 6)
      .heal();
    // The suspect makes contact first, because it now suspects all other members.
    group.deliver(1, 4, gossip(rowsOf([4, 0, 1000])));
    expect(group.reactor(1).told.slice(-1)).toEqual(['aliveAgain n4']);
    expect(group.reactor(1).heartbeat.view.stateOf(4)).toBe('alive');
    expect(group.incarnation(4, 1)).toBe(0);
  });

  test('is not revived by gossip from before its removal', () => {
    const group = ten();
    const last = group.reactor(4).inspect()[0]!.heartbeat;
    group.crash(4).run(TREMOVE + 6);
    const before = group.toldOf(4).length;
    for (let heartbeat = 0; heartbeat <= last; heartbeat++) {
      for (const node of [1, 2, 3]) group.deliver(node, 5, gossip(rowsOf([4, 0, heartbeat])));
    }
    group.run(30);
    expect(group.toldOf(4)).toHaveLength(before);
    expect(group.disagreeing).toEqual([]);
  });

  test('receives a removal notice if a newer heartbeat shows that it is alive', () => {
    const group = ten()
      .crash(4)
      .run(TREMOVE + 6);
    group.host(1).take();
    group.deliver(1, 5, gossip(rowsOf([4, 0, 1_000_000])));
    expect(group.host(1).take()).toEqual([
      { from: 1, to: 4, message: { kind: 'removalNotice', incarnation: 0 } },
    ]);
    expect(group.reactor(1).heartbeat.view.stateOf(4)).toBe('removed');
  });
});

describe('a member that rejoins', () => {
  test.each([1, 3, 8, 15, 30, 100])(
    '%i ticks after a crash has a new incarnation on every node',
    (ticks) => {
      const group = ten().crash(4).run(ticks).start(4).run(15);
      expect(group.disagreeing).toEqual([]);
      const seen = new Set(TEN.map((node) => group.incarnation(4, node)));
      expect([...seen]).toEqual([group.incarnation(4, 4)]);
      expect(group.incarnation(4, 4)).toBeGreaterThan(0);
      const after = ticks >= TREMOVE + 5 ? 'joined' : 'returned';
      for (const node of TEN.filter((other) => other !== 4)) {
        const told = group.reactor(node).told.filter((line) => line.includes('n4 '));
        expect(told.at(-1)).toBe(`${after} n4 ${group.incarnation(4, 4)!}`);
      }
    },
  );

  test('is not removed again later', () => {
    const group = ten().crash(4).run(30).start(4).run(15);
    const removals = () => group.toldOf(4).filter((line) => line.startsWith('removed'));
    const before = removals().length;
    group.run(100);
    expect(removals()).toHaveLength(before);
  });

  test('has a new incarnation after each of many restarts', () => {
    const group = ten();
    for (let round = 1; round <= 5; round++) {
      group.crash(4).run(round * 7);
      group.start(4).run(15);
      expect(group.disagreeing).toEqual([]);
      expect(group.incarnation(4, 9)).toBeGreaterThanOrEqual(round);
    }
  });

  test('has a new incarnation even if its heartbeat passes its old value while it is isolated', () => {
    const group = new Group().start(...TEN).run(6);
    group.crash(4).cutOff(4).start(4).run(12);
    group.heal().run(30);
    expect(group.disagreeing).toEqual([]);
    for (const node of TEN) expect(group.incarnation(4, node)).toBeGreaterThan(0);
  });

  test('after a long partition is back in every view, and its own view is complete', () => {
    const group = ten().cutOff(4, 5).run(40);
    expect(group.view(1)).toEqual([1, 2, 3, 6, 7, 8, 9, 10]);
    expect(group.view(4)).toEqual([4, 5]);
    group.heal().run(2 * TREMOVE + 15);
    expect(group.disagreeing).toEqual([]);
  });
});

describe('the introducer', () => {
  test('can crash without affecting members that have joined', () => {
    const group = ten().crash(1).run(30);
    expect(group.disagreeing).toEqual([]);
  });

  test.each([1, 3, 8, 15, 30, 100])('rejoins its group after being down for %i ticks', (ticks) => {
    const group = ten().run(100).crash(1).run(ticks);
    group.start(1).run(2 * TREMOVE + 15);
    expect(group.disagreeing).toEqual([]);
    for (const node of TEN) expect(group.incarnation(1, node)).toBeGreaterThan(0);
  });

  test('admits nodes that started while it was down', () => {
    const group = new Group().start(1, 2, 3).run(10).crash(1);
    group
      .start(4, 5)
      .run(40)
      .start(1)
      .run(2 * TREMOVE + 15);
    expect(group.disagreeing).toEqual([]);
  });

  test('merges its group with that of another introducer after a partition heals', () => {
    const group = new Group({ introducers: [1, 2] }).cutOff(1, 3, 5);
    group.start(1, 2, 3, 4, 5, 6).run(60);
    expect([group.view(1), group.view(2)]).toEqual([
      [1, 3, 5],
      [2, 4, 6],
    ]);
    group.heal().run(2 * TREMOVE + 15);
    expect(group.disagreeing).toEqual([]);
  });

  test('is contacted indefinitely while it is down', () => {
    const group = new Group({ introducers: [1, 2] }).start(2, 3).run(200);
    const asked = group.sentOf('joinRequest').filter(({ to }) => to === 1);
    expect(new Set(asked.map(({ from }) => from))).toEqual(new Set([2, 3]));
    expect(asked.length).toBeGreaterThanOrEqual(2 * (200 / TREMOVE - 2));
  });
});

describe('after the only introducer has crashed', () => {
  const split = (options?: Partial<HeartbeatOptions>, seed?: string) =>
    ten(options, seed)
      .crash(1)
      .cutOff(2, 3, 4)
      .run(2 * TREMOVE);

  test.seeds(5)('two groups that removed each other merge', ({ seed }) => {
    const group = split({}, seed);
    expect(group.view(2)).toEqual([2, 3, 4]);
    expect(group.heal().run(TREMOVE).disagreeing).toEqual([]);
  });

  test('the groups stay separate if `heal` is disabled', () => {
    const group = split({ heal: false }).heal();
    expect(group.run(5 * TREMOVE).view(2)).toEqual([2, 3, 4]);
  });

  test('a member that restarts after its removal rejoins', () => {
    const group = ten().crash(1).crash(4);
    group.run(2 * TREMOVE).start(4);
    expect(group.run(TREMOVE).disagreeing).toEqual([]);
  });

  test('the last two members find each other within one period per member', () => {
    const group = ten().cutOff(2);
    for (const node of TEN) if (node !== 2 && node !== 7) group.crash(node);
    group.run(2 * TREMOVE).heal();
    expect(group.run(TEN.length + 5).disagreeing).toEqual([]);
  });

  test('no extra messages are sent if the introducer is the only removed member', () => {
    const sent = (heal: boolean) =>
      ten({ heal })
        .crash(1)
        .run(3 * TREMOVE).history.length;
    expect(sent(true)).toBe(sent(false));
  });
});

describe('a member that leaves', () => {
  /** Makes a node leave and stop, and delivers its leave messages. */
  function leaves(group: Group, node: number): Group {
    group.reactor(node).leave();
    const goodbyes = group.host(node).take();
    group.crash(node);
    for (const { to, message } of goodbyes) group.deliver(to, node, message as HeartbeatMessage);
    return group;
  }

  test('notifies each other member exactly once', () => {
    const group = ten();
    group.host(4).take();
    group.reactor(4).leave();
    const sent = group.host(4).take();
    expect(sent.map(({ to }) => to).sort((a, b) => a - b)).toEqual(TEN.filter((n) => n !== 4));
    for (const { message } of sent) expect(message).toEqual({ kind: 'leaving', incarnation: 0 });
  });

  test('is immediately marked as left on every node, and is never suspected or removed', () => {
    const group = leaves(ten(), 4);
    expect(group.disagreeing).toEqual([]);
    for (const node of TEN.filter((other) => other !== 4)) {
      expect(group.reactor(node).told.at(-1)).toBe('left n4');
      expect(group.host(node).events.at(-1)).toEqual({ kind: 'left', member: 4, incarnation: 0 });
      expect(group.reactor(node).heartbeat.view.size).toBe(9);
      expect(group.reactor(node).heartbeat.view.stateOf(4)).toBe('removed');
    }
    const before = group.toldOf(4).length;
    group.run(3 * TREMOVE);
    expect(group.toldOf(4)).toHaveLength(before);
    expect(group.disagreeing).toEqual([]);
  });

  test('is not revived by gossip about the same incarnation, whatever the heartbeat', () => {
    const group = leaves(ten(), 4);
    const before = group.toldOf(4).length;
    for (const heartbeat of [0, 5, 14, 15, 16, 1000]) {
      for (const node of [1, 2, 3]) group.deliver(node, 5, gossip(rowsOf([4, 0, heartbeat])));
    }
    group.run(30);
    expect(group.toldOf(4)).toHaveLength(before);
    expect(group.disagreeing).toEqual([]);
  });

  test('is reported once even if its leave message is duplicated', () => {
    const group = leaves(ten(), 4);
    group.deliver(1, 4, { kind: 'leaving', incarnation: 0 });
    expect(group.reactor(1).told.filter((line) => line === 'left n4')).toHaveLength(1);
    expect(group.reactor(1).heartbeat.view.size).toBe(9);
  });

  test('is suspected and removed by nodes that missed its leave message', () => {
    const group = ten().crash(4);
    group.deliver(1, 4, { kind: 'leaving', incarnation: 0 });
    group.run(TREMOVE + 6);
    expect(group.reactor(1).told.at(-1)).toBe('left n4');
    expect(group.reactor(2).told.slice(-2)).toEqual(['suspected n4', 'removed n4']);
    expect(group.disagreeing).toEqual([]);
  });

  test.each([1, 8, 30])('can rejoin %i ticks later and stays in the group', (ticks) => {
    const group = leaves(ten(), 4).run(ticks).start(4).run(15);
    expect(group.disagreeing).toEqual([]);
    const incarnation = group.incarnation(4, 4)!;
    expect(incarnation).toBeGreaterThan(0);
    for (const node of TEN.filter((other) => other !== 4)) {
      expect(group.reactor(node).told.at(-1)).toBe(`joined n4 ${incarnation}`);
    }
    // A delayed leave message from the previous incarnation is ignored.
    const before = group.toldOf(4).length;
    group.deliver(1, 4, { kind: 'leaving', incarnation: 0 }).run(60);
    expect(group.toldOf(4)).toHaveLength(before);
    expect(group.disagreeing).toEqual([]);
  });

  test('is ignored if it is unknown or is the receiver itself', () => {
    const group = ten();
    const told = group.reactor(1).told.length;
    group.deliver(1, 77, { kind: 'leaving', incarnation: 0 });
    group.deliver(1, 1, { kind: 'leaving', incarnation: 0 });
    expect(group.reactor(1).told).toHaveLength(told);
    expect(group.reactor(1).heartbeat.view.size).toBe(10);
  });
});

describe('suspects', () => {
  const LEFT = [1, 2, 3, 4, 5];
  const CUT = TREMOVE - 5;
  const removals = (group: Group) =>
    TEN.flatMap((node) => group.reactor(node).told).filter((line) => line.startsWith('removed'));

  test.seeds(20)(
    'two halves that are partitioned for less than TREMOVE do not remove each other',
    ({ seed }) => {
      const group = ten({}, seed)
        .cutOff(...LEFT)
        .run(CUT);
      expect(removals(group)).toEqual([]);
      const suspects = TEN.flatMap((node) => {
        const { view } = group.reactor(node).heartbeat;
        const others = TEN.filter((other) => LEFT.includes(other) !== LEFT.includes(node));
        return others.filter((other) => view.stateOf(other) === 'suspected');
      });
      // Not all 50, because gossip within a half delivered some heartbeats late.
      expect(suspects.length).toBeGreaterThan(35);
      group.heal().run(3 * TREMOVE);
      expect(removals(group)).toEqual([]);
      expect(group.disagreeing).toEqual([]);
    },
  );

  test.seeds(20)(
    'the two halves do remove each other if gossip to suspects is dropped',
    ({ seed }) => {
      const group = ten({}, seed)
        .cutOff(...LEFT)
        .run(CUT);
      group.fate = (sent) => (sent.message.kind === 'gossip' && rowCount(sent) === 1 ? 0 : 1);
      group.run(3 * TREMOVE);
      expect(removals(group).length).toBeGreaterThanOrEqual(25);
    },
  );

  test('a node sends only its own row to one suspect per period', () => {
    const group = ten()
      .cutOff(4)
      .run(TFAIL + 5);
    const before = group.history.length;
    group.run(3);
    const toFour = group.sentOf('gossip', before).filter(({ to }) => to === 4);
    expect(toFour.map(({ from }) => from).sort((a, b) => a - b)).toEqual(
      TEN.filter((node) => node !== 4).flatMap((node) => [node, node, node]),
    );
    for (const sent of toFour) {
      expect(rowCount(sent)).toBe(1);
      const { words, start } = widen((sent.message as { rows?: Rows }).rows!);
      expect(words[start]).toBe(sent.from);
    }
    const fromFour = group.sentOf('gossip', before).filter(({ from }) => from === 4);
    expect(fromFour).toHaveLength(3);
  });

  test('with a live introducer, nothing is sent to removed members, and nothing extra without suspects', () => {
    const group = ten()
      .crash(4)
      .run(TREMOVE + 8);
    const before = group.history.length;
    group.run(5);
    expect(group.history.slice(before).filter(({ to }) => to === 4)).toEqual([]);
    const calm = ten();
    const since = calm.history.length;
    calm.run(5);
    expect(calm.history.slice(since)).toHaveLength(10 * 5 * fanOutFor(10, TFAIL, TREMOVE));
  });
});

describe('messages', () => {
  test.seeds(10)('can be duplicated, delayed and reordered without harm', ({ seed }) => {
    const draw = new RandomRoot(seed).stream('trouble');
    const group = new Group({}, seed);
    const late: Sent[] = [];
    group.fate = () => draw.below(3);
    group.order = (mail) => {
      // Each message has a one-in-three chance per tick of being delayed further.
      late.push(...mail);
      const now = late.filter(() => draw.below(3) > 0);
      for (const sent of now) late.splice(late.indexOf(sent), 1);
      return now.reverse();
    };
    group.start(...TEN).run(60);
    group.crash(4).run(60);
    group.fate = () => 1;
    group.run(60);
    expect(group.disagreeing).toEqual([]);
    const removed = TEN.filter((n) => n !== 4).flatMap((n) => group.reactor(n).told);
    expect(removed.filter((line) => line.startsWith('removed'))).toEqual(
      Array(9).fill('removed n4'),
    );
  });

  test('lost at a rate of 10% cause no false removal in 2000 ticks', () => {
    const draw = new RandomRoot('loss').stream('loss');
    const group = ten();
    group.fate = () => (draw.below(10) === 0 ? 0 : 1);
    for (let i = 0; i < 20; i++) {
      group.run(100);
      group.history.length = 0;
    }
    expect(TEN.flatMap((node) => group.reactor(node).told).join()).not.toContain('removed');
  });

  test('of other protocols are not handled', () => {
    const group = new Group().start(1);
    expect(group.reactor(1).onMessage(2, { kind: 'offer' })).toBe(false);
  });

  test('go to as many distinct members as the fan-out, never to the sender', () => {
    const group = ten();
    const before = group.history.length;
    group.step();
    for (const node of TEN) {
      const sent = group.sentOf('gossip', before).filter(({ from }) => from === node);
      const targets = sent.map(({ to }) => to);
      expect(new Set(targets).size).toBe(fanOutFor(10, TFAIL, TREMOVE));
      expect(targets).not.toContain(node);
      expect(sent.map(rowCount)).toEqual(sent.map(() => 10));
    }
  });
});

describe('the view of a node', () => {
  test('has a consistent size, states and member list', () => {
    const group = ten().crash(4).run(30);
    const { view } = group.reactor(1).heartbeat;
    expect(view.size).toBe(9);
    expect(view.stateOf(4)).toBe('removed');
    expect(view.stateOf(5)).toBe('alive');
    expect(view.stateOf(77)).toBeUndefined();
    expect([...view.members()]).toHaveLength(9);
  });

  test('records the same events that it reports to the listener', () => {
    const group = ten().crash(4).run(30).start(4).run(15);
    const { told } = group.reactor(7);
    const events = group.host(7).events as MembershipEvent[];
    const recorded = events.flatMap((event) => ('member' in event ? [event] : []));
    expect(recorded.map((event) => `${event.kind} n${event.member}`)).toEqual(
      told.map((line) => line.split(' ').slice(0, 2).join(' ')),
    );
  });
});

describe('packed rows', () => {
  const TWENTY = Array.from({ length: 20 }, (_, i) => i + 1);
  const chunked = () => new Group({}, undefined, bytesForRows(11));

  /** The rows that node 1 gossips in the next period, and whether they were all packed. */
  function nextGossip(group: Group) {
    const since = group.history.length;
    const sent = group
      .run(1)
      .sentOf('gossip', since)
      .filter(({ from }) => from === 1);
    const all = sent.map(({ message }) => (message as { rows?: Rows }).rows!);
    const rows = all
      .map(widen)
      .flatMap(({ words, start, end }) =>
        Array.from({ length: (end - start) / 3 }, (_, i) => [
          ...words.subarray(start + 3 * i, start + 3 * i + 3),
        ]),
      );
    return { rows, isPacked: all.every((each) => 'packed' in each) };
  }

  test.each([
    [[21, 0, 0x7fff], true],
    [[21, 0, 0x8000], false],
    [[21, 0, 0x1_0000], false],
    [[21, 0, 0x7fff_ffff], false],
    [[21, 1, 5], false],
    [[0x8000, 0, 5], false],
    [[0x1_0015, 0, 5], false],
  ] as const)('the row %j is gossiped unchanged (packed: %s)', (row, isPacked) => {
    const group = chunked().start(1);
    group.deliver(1, 2, gossip(rowsOf(...TWENTY.slice(1).map((id) => [id, 0, 1] as const), row)));
    const next = nextGossip(group);
    expect(next.rows).toContainEqual(row);
    expect(next.isPacked).toBe(isPacked);
  });

  test('addresses are packed only up to 15 bits', () => {
    expect([packRow(0x7fff, 0, 0x7fff), packRow(0x8000, 0, 0), packRow(0x1_0001, 0, 0)]).toEqual([
      0x7fff_7fff, -1, -1,
    ]);
  });

  test('a group keeps its views while its heartbeats outgrow 15 bits', () => {
    const group = chunked().start(...TWENTY);
    for (const node of TWENTY)
      (Reflect.get(group.reactor(node).heartbeat, 'table') as MemberTable).heartbeat[OWN_ROW] =
        0x7fff - 25 - node;
    expect(nextGossip(group.run(20)).isPacked).toBe(true);
    const next = nextGossip(group.crash(20).run(2 * TREMOVE));
    expect(next.rows.filter(([, , heartbeat]) => heartbeat! <= 0x7fff)).toEqual([]);
    expect(group.disagreeing).toEqual([]);
    expect(
      TWENTY.flatMap((node) => group.toldOf(node)).filter((line) => line.startsWith('removed')),
    ).toEqual(Array(19).fill('removed n20'));
  });

  test('a group behaves the same if every message is widened in transit', () => {
    const packed = chunked();
    const wide = chunked();
    wide.order = (mail) =>
      mail.map((sent) => ({
        ...sent,
        message: heartbeatMessages.decode(heartbeatMessages.encode(sent.message))!,
      }));
    const outcome = (group: Group) => {
      group
        .start(...TWENTY, 5000)
        .crash(5000)
        .run(3)
        .start(21)
        .run(10)
        .cutOff(3, 4)
        .run(8)
        .heal()
        .crash(7)
        .run(25);
      return [...group.reactors.values()].map((member) => [member.told, member.inspect()]);
    };
    expect(outcome(packed)).toEqual(outcome(wide));
    expect(nextGossip(packed).isPacked).toBe(true);
  });
});
