import { counter, oneOf, text, unsigned } from '../../src/host/base/fields';
import type { DiskResult, Host, Reactor, TimerKind } from '../../src/host/host';
import { Catalog, type Message } from '../../src/host/base/message';
import type { StoredRecord } from '../../src/host/stored-record';
import type { Delay } from '../../src/simulation/network/delay';
import type { EventSink, EventView, EventName } from '../../src/host/base/events';
import type { ReactorEntry } from '../../src/simulation/simulated-host';
import { Kernel, type KernelOptions } from '../../src/simulation/kernel';

/**
 * A minimal protocol for testing the kernel. Nodes pass a numbered baton around a ring and
 * periodically ping a random peer.
 */
export type ToyMessage =
  | { readonly kind: 'baton'; readonly laps: number; readonly padding: string }
  | { readonly kind: 'ping'; readonly number: number }
  | { readonly kind: 'pong'; readonly number: number }
  | { readonly kind: 'begin' }
  /** A message kind that no node handles. */
  | { readonly kind: 'gibberish' };

const toyMessages = Catalog.of<ToyMessage>({
  baton: { number: 1, fields: { laps: counter, padding: text(200) } },
  ping: { number: 2, fields: { number: unsigned(0xffff) } },
  pong: { number: 3, fields: { number: unsigned(0xffff) } },
  begin: { number: 4, fields: {} },
  gibberish: { number: 255, fields: {} },
});

export type ToyEvent =
  | { readonly kind: 'held'; readonly laps: number }
  | { readonly kind: 'heard'; readonly what: 'ping' | 'pong'; readonly from: number };

const toyEvents = Catalog.of<ToyEvent>({
  held: { number: 32, fields: { laps: counter } },
  heard: { number: 33, fields: { what: oneOf('ping', 'pong'), from: counter } },
});

export const HOLD: TimerKind = { name: 'hold', layer: 'store' };
export const PING: TimerKind = { name: 'ping', layer: 'membership' };

/** Wraps any value as a record. The kernel does not inspect stored records. */
export function toyRecord(content: unknown): StoredRecord {
  return { content } as unknown as StoredRecord;
}

export interface ToyRing {
  readonly nodes: number;
  /** Returns the baton's padding, which nodes ignore. */
  padding(laps: number): string;
}

/** Stores the baton, waits a random time and passes it on. Also sends a ping every few ticks. */
class ToyReactor implements Reactor {
  private laps = 0;
  private pings = 0;

  constructor(
    private readonly host: Host,
    private readonly ring: ToyRing,
  ) {}

  start(): void {
    this.host.setTimer(1 + this.host.random.below(5), PING);
  }

  leave(): void {
    this.host.send(1, { kind: 'pong', number: 0 });
  }

  onMessage(from: number, message: Message): boolean {
    const toy = message as ToyMessage;
    switch (toy.kind) {
      case 'baton':
        this.hold(toy.laps);
        return true;
      case 'ping':
        this.host.send(from, { kind: 'pong', number: toy.number });
        this.hear('ping', from);
        return true;
      case 'pong':
        this.hear('pong', from);
        return true;
      default:
        return false;
    }
  }

  onTimer(kind: TimerKind): void {
    if (kind === HOLD) {
      const padding = this.ring.padding(this.laps);
      const next = (this.host.self % this.ring.nodes) + 1;
      this.host.send(next, { kind: 'baton', laps: this.laps + 1, padding });
      return;
    }
    const peer = 1 + this.host.random.below(this.ring.nodes);
    this.host.send(peer, { kind: 'ping', number: this.pings++ });
    if (this.pings % 7 === 0) this.host.send(peer, { kind: 'gibberish' });
    this.host.setTimer(3 + this.host.random.below(3), PING);
  }

  onDisk(_token: number, result: DiskResult): void {
    if (result.ok) this.host.setTimer(this.host.random.below(3), HOLD);
  }

  onCommand(): void {
    this.hold(0);
  }

  inspect(): unknown {
    return { laps: this.laps, pings: this.pings };
  }

  private hold(laps: number): void {
    this.laps = laps;
    this.record({ kind: 'held', laps });
    this.host.disk.submit({ kind: 'write', key: 'laps', value: toyRecord(laps) });
  }

  private hear(what: 'ping' | 'pong', from: number): void {
    this.record({ kind: 'heard', what, from });
  }

  private record(event: ToyEvent): void {
    this.host.record(event);
  }
}

/** Handlers for a scripted node. Omitted handlers do nothing. */
export interface Script {
  readonly create?: (host: Host) => void;
  readonly start?: (host: Host) => void;
  readonly leave?: (host: Host) => void;
  readonly message?: (host: Host, from: number, message: ToyMessage) => boolean | undefined;
  readonly timer?: (host: Host, kind: TimerKind, data: number) => void;
  readonly disk?: (host: Host, token: number, result: DiskResult) => void;
  readonly command?: (host: Host, command: ToyMessage) => void;
}

/** Creates a reactor that runs the script's handlers and uses the toy protocol's messages. */
export function scripted(script: Script): ReactorEntry {
  return {
    messages: toyMessages,
    events: toyEvents,
    create: (host) => {
      script.create?.(host);
      return {
        start: () => script.start?.(host),
        leave: () => script.leave?.(host),
        onMessage: (from, message) => script.message?.(host, from, message as ToyMessage) ?? true,
        onTimer: (kind, data) => script.timer?.(host, kind, data),
        onDisk: (token, result) => script.disk?.(host, token, result),
        onCommand: (command) => script.command?.(host, command as ToyMessage),
        inspect: () => ({ self: host.self, boot: host.boot }),
      };
    },
  };
}

/** A constant network delay. */
export function constant(ticks: number): Delay {
  return { distribution: 'constant', ticks };
}

/** Creates a kernel, by default with three nodes, a one-tick delay and no loss. */
export function simulation(
  reactor: ReactorEntry,
  changes: Partial<Omit<KernelOptions, 'network' | 'disk'>> & {
    readonly network?: Partial<KernelOptions['network']>;
    readonly disk?: Partial<KernelOptions['disk']>;
  } = {},
): Kernel {
  return new Kernel({
    seed: 'toy',
    nodes: 3,
    nodeOrder: 'arrival',
    ...changes,
    reactor,
    network: { delay: constant(1), maxMessageBytes: 1000, maxInFlight: 1000, ...changes.network },
    disk: { latencyTicks: 0, maxRecords: 100, ...changes.disk },
  });
}

/** Records a copy of every event of the given kinds. */
export class EventRecorder implements EventSink {
  readonly seen: EventView[] = [];

  readonly kinds: readonly EventName[];

  /** The toy protocol's own kinds are not among the product's. */
  constructor(kinds: readonly string[]) {
    this.kinds = kinds as EventName[];
  }

  on(event: EventView): void {
    this.seen.push(event.copy());
  }
}

export const TOY_NODES = 5;
export const TOY_TICKS = 300;

/** Sets up, but does not run, a toy ring with message loss, two crashes and a disk wipe. */
export function toyRun(
  changes: {
    readonly seed?: string;
    readonly padding?: (laps: number) => string;
    readonly network?: Partial<KernelOptions['network']>;
  } = {},
): Kernel {
  const ring: ToyRing = { nodes: TOY_NODES, padding: changes.padding ?? (() => 'nothing') };
  const world = simulation(
    {
      messages: toyMessages,
      events: toyEvents,
      create: (host) => new ToyReactor(host, ring),
    },
    {
      seed: changes.seed ?? 'toy',
      nodes: TOY_NODES,
      checkMessages: true,
      network: {
        delay: constant(2),
        loss: { probability: 0.1, firstTick: 50, lastTick: 200 },
        ...changes.network,
      },
      disk: { latencyTicks: 1 },
    },
  );
  const at = (time: number, action: () => void) => {
    world.at(time, 'faults', action);
  };
  const begin = () => {
    world.command(1, { kind: 'begin' });
  };
  for (let node = 1; node <= TOY_NODES; node++)
    at(node, () => {
      world.start(node);
    });
  for (const time of [10, 110, 160, 220, 260]) at(time, begin);
  at(90, () => {
    world.crash(3);
  });
  at(120, () => {
    world.start(3);
  });
  at(150, () => {
    world.crash(4);
  });
  at(151, () => {
    world.wipe(4);
  });
  at(152, () => {
    world.start(4);
  });
  world.at(200, 'application', () => {
    world.note(0, 'the loss ends');
  });
  return world;
}
