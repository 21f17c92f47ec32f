import type { TimerKind } from '../../src/host/host';
import { DROP_REASONS, type EventView } from '../../src/host/base/events';
import { ReactorError } from '../../src/simulation/execution-context';
import type { Kernel } from '../../src/simulation/kernel';
import {
  constant,
  EventRecorder,
  PING,
  type Script,
  scripted,
  simulation,
  TOY_NODES,
  TOY_TICKS,
  type ToyMessage,
  toyRecord,
  toyRun,
} from '../support/toy-protocol';

const STORE_TIMER: TimerKind = { name: 'store timer', layer: 'store' };
const KERNEL_KINDS = ['started', 'crashed', 'sent', 'delivered', 'lost', 'dropped', 'timer'];
const ALL_KINDS = [...KERNEL_KINDS, 'stored', 'command', 'note', 'held', 'heard'];
/** The event kinds that describe a run's results, as opposed to its message traffic. */
const OUTCOMES = ['started', 'crashed', 'lost', 'dropped', 'command', 'note', 'held', 'heard'];

const ping = (number: number): ToyMessage => ({ kind: 'ping', number });
const write = (content: number) =>
  ({ kind: 'write', key: 'key', value: toyRecord(content) }) as const;

/** Creates a scripted reactor and the list of lines that it logs. */
function journal(make: (write: (line: string) => void) => Script) {
  const lines: string[] = [];
  return { lines, reactor: scripted(make((line) => lines.push(line))) };
}

function start(world: Kernel, ...nodes: number[]): void {
  for (const node of nodes) world.start(node);
}

/** Crashes a node in one tick and starts it again in another. */
function restart(world: Kernel, node: number, down: number, up: number): void {
  const crash = () => {
    world.crash(node);
  };
  const boot = () => {
    world.start(node);
  };
  world.at(down, 'faults', crash);
  world.at(up, 'faults', boot);
}

function fingerprintOf(world: Kernel): string {
  world.advance(TOY_TICKS);
  return world.log.fingerprint.toString();
}

describe('the network', () => {
  test.each([1, 2, 300])('delivers after %d ticks, in send order', (ticks) => {
    const { lines, reactor } = journal((note) => ({
      start: (host) => {
        if (host.self === 1) for (const number of [3, 1, 2]) host.send(2, ping(number));
      },
      message: (host, from, message) => {
        note(`${host.monotonicNow()}: ${host.self} from ${from}: ${JSON.stringify(message)}`);
        return true;
      },
    }));
    const world = simulation(reactor, { network: { delay: constant(ticks) } });
    start(world, 2, 1);
    world.advance(ticks - 1);
    expect(lines).toEqual([]);
    world.advance(1000);
    expect(lines).toEqual(
      [3, 1, 2].map((n) => `${ticks}: 2 from 1: {"kind":"ping","number":${n}}`),
    );
  });

  test('drops a message whose encoded size exceeds the limit', () => {
    const { lines, reactor } = journal((note) => ({
      start: (host) => {
        for (const size of [10, 11, 12]) {
          host.send(host.self, { kind: 'baton', laps: 1, padding: 'x'.repeat(size) });
        }
      },
      message: (_host, _from, message) => {
        if (message.kind === 'baton') note(message.padding);
        return true;
      },
    }));
    // One byte for the kind, eight for laps, two for the length, then the text.
    const world = simulation(reactor, { network: { maxMessageBytes: 22 } });
    start(world, 1);
    world.advance(5);
    expect(lines.map((line) => line.length)).toEqual([10, 11]);
    expect(world.net.counts.dropped['too large']).toBe(1);
  });

  test('counts a message of a kind its receiver does not know as dropped', () => {
    const world = simulation(
      scripted({
        start: (host) => {
          host.send(2, { kind: 'gibberish' });
        },
        message: () => false,
      }),
    );
    const keeper = new EventRecorder(['sent', 'dropped']);
    world.subscribe(keeper);
    start(world, 2, 1);
    world.advance(5);
    expect(world.net.counts).toMatchObject({ delivered: 2, dropped: { 'unknown kind': 2 } });
    const drops = keeper.seen.filter(({ kind }) => kind === 'dropped');
    expect(drops.map(({ b }) => DROP_REASONS[b])).toEqual(['unknown kind', 'unknown kind']);
    const sends = keeper.seen.filter(({ kind }) => kind === 'sent');
    expect(drops.map(({ cause }) => cause)).toEqual(sends.map(({ id }) => id));
  });

  test('drops and counts messages whose receiver is down when they arrive', () => {
    const { lines, reactor } = journal((note) => ({
      start: (host) => {
        if (host.self === 1) host.setTimer(4, PING);
      },
      timer: (host) => {
        for (const number of [1, 2]) host.send(2, ping(number));
      },
      message: (_host, _from, message) => {
        note(message.kind);
        return true;
      },
    }));
    const world = simulation(reactor, { network: { delay: constant(3), maxInFlight: 2 } });
    start(world, 1, 2);
    world.at(5, 'faults', () => {
      world.crash(2);
    });
    world.advance(6);
    expect(world.net.counts.dropped['nobody there']).toBe(0);
    world.advance(7);
    expect(world.net.counts).toMatchObject({
      sent: 2,
      delivered: 0,
      dropped: { 'nobody there': 2 },
    });
    expect(lines).toEqual([]);
  });
});

describe('boots', () => {
  const chatter: (note: (line: string) => void) => Script = (note) => ({
    start: (host) => {
      if (host.self !== 2) return;
      for (const delay of [5, 20, 40]) host.setTimer(delay, PING, host.boot);
      host.disk.submit(write(host.boot));
      host.send(2, ping(host.boot));
    },
    timer: (host, _kind, data) => {
      note(`timer of ${data} in ${host.boot}`);
    },
    disk: (host, token) => {
      note(`disk ${token} in ${host.boot}`);
    },
    message: (host, _from, message) => {
      if (message.kind === 'ping') note(`mail of ${message.number} in ${host.boot}`);
      return true;
    },
  });

  test('do not receive the timers, messages or disk results of an earlier boot', () => {
    const { lines, reactor } = journal(chatter);
    const slow = { network: { delay: constant(10) }, disk: { latencyTicks: 10 } };
    const world = simulation(reactor, slow);
    start(world, 1, 2);
    restart(world, 2, 6, 8);
    world.advance(200);
    expect(lines).toEqual([
      'timer of 1 in 1',
      'timer of 2 in 2',
      'mail of 2 in 2',
      'disk 1 in 2',
      'timer of 2 in 2',
      'timer of 2 in 2',
    ]);
    expect(world.net.counts.dropped['nobody there']).toBe(1);
  });

  test('are numbered from 1, on the host and in events', () => {
    const { lines, reactor } = journal((note) => ({
      start: (host) => {
        note(`${host.self} starts boot ${host.boot}`);
      },
    }));
    const world = simulation(reactor);
    const keeper = new EventRecorder(['started', 'crashed']);
    world.subscribe(keeper);
    start(world, 2);
    restart(world, 2, 3, 3);
    restart(world, 2, 4, 9);
    world.advance(10);
    expect(lines).toEqual([1, 2, 3].map((boot) => `2 starts boot ${boot}`));
    const seen = keeper.seen.map(({ kind, time, a }) => `${time} ${kind} ${a}`);
    expect(seen).toEqual([
      '0 started 1',
      '3 crashed 1',
      '3 started 2',
      '4 crashed 2',
      '9 started 3',
    ]);
  });

  test("a message sent before its receiver's first boot is delivered if the receiver is up by then", () => {
    const { lines, reactor } = journal((note) => ({
      start: (host) => {
        if (host.self === 1) host.send(2, ping(1));
      },
      message: (host) => {
        note(`${host.self}`);
        return true;
      },
    }));
    const world = simulation(reactor, { network: { delay: constant(5) } });
    start(world, 1);
    world.at(2, 'faults', () => {
      world.start(2);
    });
    world.advance(9);
    expect(lines).toEqual(['2']);
    expect(world.net.counts.dropped['nobody there']).toBe(0);
  });

  test("a message that arrives before its receiver's first boot is dropped", () => {
    const world = simulation(
      scripted({
        start: (host) => {
          if (host.self === 1) host.send(2, ping(1));
        },
      }),
    );
    start(world, 1);
    world.advance(9);
    expect(world.net.counts.dropped['nobody there']).toBe(1);
  });

  test('the kernel tracks which nodes are up and rejects invalid transitions', () => {
    const world = simulation(scripted({}));
    start(world, 3, 1);
    expect(world.upNodes()).toEqual([1, 3]);
    expect([world.isUp(1), world.isUp(2)]).toEqual([true, false]);
    expect([world.inspect(3), world.inspect(2)]).toEqual([{ self: 3, boot: 1 }, undefined]);
    expect(() => {
      world.start(1);
    }).toThrow('node 1 is up already');
    expect(() => {
      world.crash(2);
    }).toThrow('node 2 is down');
    expect(() => {
      world.command(2, ping(1));
    }).toThrow('node 2 is down');
    expect(() => {
      world.wipe(1);
    }).toThrow('node 1 is up');
    expect(() => {
      world.start(4);
    }).toThrow('there is no node 4');
    expect(() => {
      world.start(0);
    }).toThrow('there is no node 0');
  });
});

describe('storage', () => {
  const scanner = (note: (line: string) => void): Script => ({
    start: (host) => {
      host.disk.submit({ kind: 'scan' });
    },
    command: (host, command) => {
      if (command.kind === 'ping') host.disk.submit(write(command.number));
    },
    disk: (host, token, result) => {
      const found = result.ok ? JSON.stringify(result.entries) : result.reason;
      note(`${host.monotonicNow()} boot ${host.boot} disk ${token}: ${found}`);
    },
  });

  test('completes after its latency and survives a crash', () => {
    const { lines, reactor } = journal(scanner);
    const world = simulation(reactor, { disk: { latencyTicks: 4 } });
    start(world, 1);
    world.at(1, 'application', () => {
      world.command(1, ping(7));
    });
    restart(world, 1, 6, 10);
    world.advance(20);
    expect(lines).toEqual([
      '4 boot 1 disk 1: []',
      '5 boot 1 disk 2: []',
      '14 boot 2 disk 1: [["key",{"content":7}]]',
    ]);
  });

  test('discards operations that are pending at a crash', () => {
    const { lines, reactor } = journal(scanner);
    const world = simulation(reactor, { disk: { latencyTicks: 4 } });
    start(world, 1);
    world.at(2, 'application', () => {
      world.command(1, ping(7));
    });
    restart(world, 1, 5, 10);
    world.advance(20);
    expect(lines).toEqual(['4 boot 1 disk 1: []', '14 boot 2 disk 1: []']);
  });

  test('with zero latency completes asynchronously in the same tick, after messages and before timers', () => {
    const { lines, reactor } = journal((note) => ({
      start: (host) => {
        host.send(1, ping(1));
        host.setTimer(1, PING);
      },
      message: (host, _from, message) => {
        host.disk.submit(write(1));
        note(`${host.monotonicNow()} ${message.kind}`);
        if (message.kind === 'ping') host.send(1, { kind: 'pong', number: 1 });
        return true;
      },
      timer: (host) => {
        note(`${host.monotonicNow()} timer`);
      },
      disk: (host) => {
        note(`${host.monotonicNow()} stored`);
      },
    }));
    const world = simulation(reactor);
    start(world, 1);
    world.advance(5);
    expect(lines).toEqual(['1 ping', '1 stored', '1 timer', '2 pong', '2 stored']);
  });

  test('a wipe loses what was stored and gives a new storageId; a crash does neither', () => {
    const ids: number[] = [];
    const { lines, reactor } = journal((note) => ({
      ...scanner(note),
      create: (host) => ids.push(host.storageId),
    }));
    const world = simulation(reactor);
    start(world, 1);
    world.advance(1);
    world.command(1, ping(5));
    world.advance(2);
    restart(world, 1, 3, 4);
    world.advance(5);
    world.crash(1);
    world.wipe(1);
    world.start(1);
    world.advance(9);
    expect(lines.map((line) => line.slice(2))).toEqual([
      'boot 1 disk 1: []',
      'boot 1 disk 2: []',
      'boot 2 disk 1: [["key",{"content":5}]]',
      'boot 3 disk 1: []',
    ]);
    expect(ids[1]).toBe(ids[0]);
    expect(ids[2]).not.toBe(ids[0]);
  });
});

describe('the order within a tick', () => {
  const busy = (note: (line: string) => void): Script => {
    const say = (self: number, what: string) => {
      note(`${what} ${self}`);
    };
    return {
      start: (host) => {
        host.setTimer(2, STORE_TIMER);
        host.setTimer(2, PING);
        host.setTimer(1, PING, 99);
      },
      timer: (host, kind, data) => {
        if (data !== 99) {
          say(host.self, kind.name);
          return;
        }
        host.disk.submit(write(1));
        for (const to of [1, 2, 3]) host.send(to, ping(host.self));
      },
      message: (host, from) => {
        say(host.self, `mail from ${from} to`);
        return true;
      },
      disk: (host) => {
        say(host.self, 'disk');
      },
    };
  };
  const run = (nodeOrder: 'arrival' | 'falling') => {
    const { lines, reactor } = journal(busy);
    const world = simulation(reactor, { nodeOrder, disk: { latencyTicks: 1 } });
    world.at(2, 'application', () => lines.push('application'));
    world.at(2, 'faults', () => lines.push('faults'));
    start(world, 2, 1, 3);
    world.advance(2);
    return lines;
  };

  test('is messages, disk, membership, store, faults, application, each in FIFO order', () => {
    expect(run('arrival')).toEqual([
      ...[1, 2, 3].map((to) => `mail from 2 to ${to}`),
      ...[1, 2, 3].map((to) => `mail from 1 to ${to}`),
      ...[1, 2, 3].map((to) => `mail from 3 to ${to}`),
      'disk 2',
      'disk 1',
      'disk 3',
      'ping 2',
      'ping 1',
      'ping 3',
      'store timer 2',
      'store timer 1',
      'store timer 3',
      'faults',
      'application',
    ]);
  });

  test("puts the highest node first within each lane if nodeOrder is 'falling'", () => {
    expect(run('falling')).toEqual([
      ...[3, 2, 1].flatMap((to) => [3, 2, 1].map((from) => `mail from ${from} to ${to}`)),
      'disk 3',
      'disk 2',
      'disk 1',
      'ping 3',
      'ping 2',
      'ping 1',
      'store timer 3',
      'store timer 2',
      'store timer 1',
      'faults',
      'application',
    ]);
  });
});

describe('advance', () => {
  test('stops the clock at the limit and runs no later events', () => {
    const { lines, reactor } = journal((note) => ({
      start: (host) => {
        host.setTimer(10, PING);
        host.setTimer(11, PING);
      },
      timer: (host) => {
        note(`${host.monotonicNow()}`);
      },
    }));
    const world = simulation(reactor);
    start(world, 1);
    expect(world.advance(10)).toBe(true);
    expect([world.now, lines]).toEqual([10, ['10']]);
    expect(world.advance(5_000_000_000)).toBe(true);
    expect([world.now, lines]).toEqual([5_000_000_000, ['10', '11']]);
  });

  test('gives the same run in slices as in one call', () => {
    const whole = fingerprintOf(toyRun());
    for (const slice of [1, 9]) {
      const world = toyRun();
      let slices = 1;
      while (!world.advance(TOY_TICKS, slice)) slices++;
      expect(slices).toBeGreaterThan(20);
      expect(fingerprintOf(world)).toBe(whole);
    }
    const world = toyRun();
    for (let tick = 0; tick <= TOY_TICKS; tick++) world.advance(tick);
    expect(fingerprintOf(world)).toBe(whole);
  });

  test('stops after about maxEvents, before the limit', () => {
    const world = toyRun();
    expect(world.advance(TOY_TICKS, 50)).toBe(false);
    expect(world.log.count).toBeGreaterThanOrEqual(50);
    expect(world.log.count).toBeLessThan(70);
    expect(world.now).toBeLessThan(TOY_TICKS);
  });

  test.each([0.5, NaN, Infinity, 2 ** 53])('rejects the limit %d', (limit) => {
    const world = simulation(scripted({}));
    // Schedule an event, so that the test cannot hang if the limit is accepted.
    world.at(0, 'faults', () => {
      world.note(0, 'due');
    });
    expect(() => world.advance(limit, 1)).toThrow(RangeError);
  });

  test('to a past tick does nothing, even if an event is due now', () => {
    const lines: string[] = [];
    const world = simulation(scripted({}));
    world.advance(10);
    world.at(10, 'faults', () => lines.push('due'));
    world.advance(5);
    expect([world.now, lines]).toEqual([10, []]);
    world.advance(10);
    expect(lines).toEqual(['due']);
  });

  test('makes it an error to schedule at an earlier tick', () => {
    const world = simulation(scripted({}));
    world.advance(10);
    expect(() => {
      world.at(9, 'faults', () => undefined);
    }).toThrow('cannot schedule at tick 9: the current tick is 10');
  });

  test('enables the leak guard while reactors run and disables it afterward', () => {
    const world = simulation(
      scripted({ timer: () => Math.random(), start: (host) => host.setTimer(1, PING) }),
    );
    start(world, 1);
    expect(() => world.advance(5)).toThrow('Math.random was used inside the simulation');
    expect(Math.random()).toBeLessThan(1);
  });
});

describe('causes', () => {
  const world = toyRun();
  const keeper = new EventRecorder(ALL_KINDS);
  world.subscribe(keeper);
  world.advance(TOY_TICKS);
  const events = keeper.seen;
  const causeOf = (event: EventView) => events[event.cause - 1];
  const kindsOfCauses = (kind: string) => {
    const causes = events.filter((event) => event.kind === kind).map(causeOf);
    return [...new Set(causes.map((cause) => cause?.kind ?? 'the scenario'))].sort();
  };

  test('ids are consecutive, time never decreases and causes precede their effects', () => {
    expect(events.map(({ id }) => id)).toEqual(events.map((_, i) => i + 1));
    expect(events.length).toBe(world.log.count);
    expect(events.every(({ time }, i) => time >= (events[i - 1]?.time ?? 0))).toBe(true);
    expect(events.every(({ id, cause }) => cause >= 0 && cause < id)).toBe(true);
  });

  test('each event kind has only the expected kinds of cause', () => {
    expect(kindsOfCauses('delivered')).toEqual(['sent']);
    expect(kindsOfCauses('lost')).toEqual(['sent']);
    expect(kindsOfCauses('dropped')).toEqual(['sent']);
    expect(kindsOfCauses('sent')).toEqual(['delivered', 'timer']);
    expect(kindsOfCauses('stored')).toEqual(['command', 'delivered']);
    expect(kindsOfCauses('timer')).toEqual(['started', 'stored', 'timer']);
    expect(kindsOfCauses('heard')).toEqual(['delivered']);
    expect(kindsOfCauses('held')).toEqual(['command', 'delivered']);
    for (const kind of ['started', 'crashed', 'command', 'note']) {
      expect(kindsOfCauses(kind)).toEqual(['the scenario']);
    }
  });

  test('each delivery is caused by its own send event two ticks earlier', () => {
    const deliveries = events.filter(({ kind }) => kind === 'delivered');
    for (const delivery of deliveries) {
      const sent = causeOf(delivery)!;
      expect(sent).toMatchObject({ node: delivery.a, a: delivery.node, c: delivery.c });
      expect(delivery).toMatchObject({ b: sent.id, time: sent.time + 2 });
    }
    expect(new Set(deliveries.map(({ cause }) => cause)).size).toBe(deliveries.length);
  });

  test("a node's actions are caused by events on the same node", () => {
    const own = events.filter(({ kind }) =>
      ['sent', 'held', 'heard', 'stored', 'timer'].includes(kind),
    );
    expect(own.every((event) => causeOf(event)!.node === event.node)).toBe(true);
  });

  test('every message is delivered, lost, dropped or still in flight', () => {
    const { sent, delivered, lost, dropped } = world.net.counts;
    const ends = delivered + lost + dropped['nobody there'];
    expect(dropped['nobody there'] * lost).toBeGreaterThan(0);
    const late = events.filter(({ kind, time }) => kind === 'sent' && time > TOY_TICKS - 2);
    const lateEnds = events.filter(
      (event) => event.kind === 'lost' && causeOf(event)!.time > TOY_TICKS - 2,
    );
    expect(sent - ends).toBe(late.length - lateEnds.length);
  });
});

describe('mutating a message after sending it', () => {
  const mutable = { kind: 'ping' as const, number: 1 };
  const sender: Script = {
    start: (host) => {
      mutable.number = 1;
      host.send(1, mutable);
      host.setTimer(1, PING);
      mutable.number = 2;
    },
  };

  test('is detected if checkMessages is on', () => {
    const world = simulation(scripted(sender), { checkMessages: true });
    expect(() => {
      start(world, 1);
      world.advance(5);
    }).toThrow('a ping message was changed after it was sent');
  });

  test('is detected when one receiver mutates a message shared with another', () => {
    const message = { kind: 'ping' as const, number: 1 };
    const reactor = scripted({
      start: (host) => {
        if (host.self === 3) for (const to of [1, 2]) host.send(to, message);
      },
      message: (_host, _from, received) => {
        (received as typeof message).number++;
        return true;
      },
    });
    const world = simulation(reactor, { checkMessages: true });
    start(world, 1, 2, 3);
    expect(() => world.advance(5)).toThrow('a ping message was changed');
  });

  test('is detected when the mutated message is sent again', () => {
    const message = { kind: 'ping' as const, number: 1 };
    const pong = { kind: 'pong' as const, number: 1 };
    const reactor = scripted({
      start: (host) => {
        host.send(1, message);
        host.send(1, pong);
        message.number = 2;
        host.send(1, message);
      },
    });
    const world = simulation(reactor, { checkMessages: true });
    expect(() => {
      start(world, 1);
      world.advance(5);
    }).toThrow('a ping message was changed after it was sent');
  });

  test('is not detected if checkMessages is off', () => {
    const world = simulation(scripted(sender));
    start(world, 1);
    expect(world.advance(5)).toBe(true);
  });
});

describe('a reactor that throws', () => {
  const boom = (): never => {
    throw new TypeError('boom');
  };
  const failing: readonly (readonly [string, Script, string])[] = [
    ['in a timer', { start: (host) => host.setTimer(3, PING), timer: boom }, 'tick 3, event 2'],
    [
      'on a message',
      {
        start: (host) => {
          host.send(2, ping(1));
        },
        message: boom,
      },
      'tick 1, event 3',
    ],
    [
      'on a disk result',
      { start: (host) => host.disk.submit(write(1)), disk: boom },
      'tick 0, event 2',
    ],
  ];

  test.each(failing)('%s is reported with its node, tick and event', (_name, script, where) => {
    const world = simulation(scripted(script));
    start(world, 2);
    let thrown: unknown;
    try {
      world.advance(9);
    } catch (error) {
      thrown = error;
    }
    expect(thrown).toBeInstanceOf(ReactorError);
    expect((thrown as Error).message).toBe(`node n2, ${where}: TypeError: boom`);
    expect((thrown as Error).cause).toBeInstanceOf(TypeError);
  });

  test.each<readonly [string, Script]>([
    ['on start', { start: boom }],
    ['in its constructor', { create: boom }],
    ['on a command', { command: boom }],
  ])('%s is reported when called by the fault plan or the workload', (_name, script) => {
    const world = simulation(scripted(script));
    world.at(4, 'faults', () => {
      world.start(2);
    });
    world.at(4, 'application', () => {
      world.command(2, ping(1));
    });
    expect(() => world.advance(9)).toThrow(/^node n2, tick 4, event \d: TypeError: boom$/);
  });

  test("does not turn a later error in the scenario's code into a ReactorError", () => {
    const world = simulation(scripted({ start: (host) => host.setTimer(1, PING), timer: boom }));
    start(world, 2);
    expect(() => world.advance(2)).toThrow(ReactorError);
    world.at(3, 'faults', () => {
      throw new Error('mine');
    });
    expect(() => world.advance(5)).toThrow(/^mine$/);
  });
});

describe('the fingerprint of a run', () => {
  test('changes with one byte of one message, even if no outcome changes', () => {
    const run = (changed: boolean) => {
      const padding = (laps: number) => (changed && laps === 9 ? 'nothinG' : 'nothing');
      const world = toyRun({ padding });
      const outcomes = new EventRecorder(OUTCOMES);
      const batons = new EventRecorder(['delivered']);
      world.subscribe(outcomes);
      world.subscribe(batons);
      return {
        fingerprint: fingerprintOf(world),
        outcomes: outcomes.seen,
        mail: batons.seen,
        world,
      };
    };
    const one = run(false);
    const other = run(true);
    expect(other.outcomes).toEqual(one.outcomes);
    expect(other.mail).toEqual(one.mail);
    expect(other.world.net.counts).toEqual(one.world.net.counts);
    expect(
      one.outcomes.some(
        ({ kind, data }: { kind: string; data: unknown }) =>
          kind === 'held' && (data as { laps: number }).laps === 10,
      ),
    ).toBe(true);
    expect(other.fingerprint).not.toBe(one.fingerprint);
  });

  test('is not affected by earlier or interleaved runs in the same process', () => {
    const first = fingerprintOf(toyRun());
    for (const seed of ['a', 'b', 'c']) expect(fingerprintOf(toyRun({ seed }))).not.toBe(first);
    const one = toyRun();
    const other = toyRun({ seed: 'a' });
    for (let tick = 0; tick <= TOY_TICKS; tick += 10) {
      one.advance(tick);
      other.advance(tick);
    }
    expect(fingerprintOf(one)).toBe(first);
  });

  test('does not depend on event subscribers', () => {
    const watched = toyRun();
    watched.subscribe(new EventRecorder(ALL_KINDS));
    expect(fingerprintOf(watched)).toBe(fingerprintOf(toyRun()));
  });

  test('covers the contents of timers, commands, recorded events and notes', () => {
    const print = (change: Script, end?: (world: Kernel) => void) => {
      const world = simulation(scripted(change));
      start(world, 1);
      end?.(world);
      return fingerprintOf(world);
    };
    const prints = [
      print({}),
      ...[0, 1, 2 ** 31].map((data) => print({ start: (host) => host.setTimer(1, PING, data) })),
      print({ start: (host) => host.setTimer(2, PING) }),
      print({ start: (host) => host.setTimer(1, { ...PING, name: 'pong' }) }),
      ...[1, 2].map((n) =>
        print({}, (world) => {
          world.command(1, ping(n));
        }),
      ),
      ...['a', 'b'].map((text) =>
        print({}, (world) => {
          world.note(1, text);
        }),
      ),
      ...[1, 2, 2 ** 40].map((laps) =>
        print({
          start: (host) => {
            host.record({ kind: 'held', laps });
          },
        }),
      ),
    ];
    expect(new Set(prints).size).toBe(prints.length);
  });

  test("covers all 53 bits of a timer's data", () => {
    const print = (data: number) => {
      const world = simulation(scripted({ start: (host) => host.setTimer(1, PING, data) }));
      start(world, 1);
      return fingerprintOf(world);
    };
    expect(print(2 ** 40 + 1)).not.toBe(print(1));
  });
});

test('the toy run exercises deliveries, losses, down receivers and unknown message kinds', () => {
  const world = toyRun();
  world.advance(TOY_TICKS);
  const { lost, delivered, dropped } = world.net.counts;
  expect(
    Math.min(lost, delivered, dropped['nobody there'], dropped['unknown kind']),
  ).toBeGreaterThan(0);
  expect(world.upNodes().length).toBe(TOY_NODES);
});
