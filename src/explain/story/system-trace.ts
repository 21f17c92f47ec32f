/** Records the system calls of a replay, and links each to the earlier ones that it depends on. */

import { type SimulationEvent, toSimulationEvent } from '../../history/event';
import type { EventView } from '../../host/base/events';
import { byteStringOf } from '../../node/redis/protocol/byte-string';
import type { PluginSink } from '../../plugins/running/property-monitor';
import {
  type Caller,
  type CallName,
  O,
  type SocketChange,
  type SystemCall,
  type Tracer,
} from '../../runtime/machine/system-calls';
import { type Branch, formatSite, type SourceSite } from '../../runtime/process-types';
import { type Framing, framingAfter } from '../format/payload';
import { isInPackage } from '../render/format-source';
import { Helpers } from './helpers';

/** What a process did in response to one event. */
export interface Turn extends Pick<EventView, 'id' | 'time' | 'node' | 'kind' | 'cause'> {
  readonly acts: Act[];
  /** For an app, the lines that ran, in the order of their last execution. */
  readonly lines: Set<SourceSite>;
  /** The branches that the user's code took, in the order of their first execution. */
  readonly branches: Set<Branch>;
  /** For an app, the `await`s at which its functions stopped. */
  readonly waits: Wait[];
  isRestart?: boolean;
  /** For an app's boot, what a power failure had discarded. */
  losses?: readonly string[];
}

interface Wait {
  readonly site: SourceSite;
  readonly isWaiting: () => boolean;
  /** An earlier turn that was still waiting at the same line. */
  readonly rival: Turn | undefined;
}

/** A system call, a change of a socket, or a line on the console. */
export interface Act extends Partial<
  Pick<SystemCall, 'site' | 'connection' | 'args' | 'isRequest'>
> {
  readonly turn: Turn;
  readonly name: CallName | SocketChange | 'stdout' | 'stderr';
  readonly target: string;
  /** The bytes that it moved, or the text that it printed. */
  data: string;
  /** Undefined if a crash came first. */
  result?: { readonly code?: string; readonly stored?: number; readonly value?: unknown };
  fault?: SimulationEvent & { readonly kind: 'appInterrupted' };
  /** The previous act on the same end of the connection, or the last change of the file. */
  previous?: Act | undefined;
  /** What it sent or received, or the request that was unanswered when its socket changed. */
  message?: Message | undefined;
  /** For a write, whether an `fsync` followed in the same boot. */
  isSynced?: boolean;
  /** For a connect, whether the server has accepted it. */
  isAccepted?: boolean;
}

/** An HTTP head and what was written with it, a datagram, or the other writes of one turn. */
export interface Message {
  readonly send: Act;
  /** When the program sent it, which precedes the system call if it had to connect first. */
  readonly origin: Turn;
  readonly label: string | undefined;
  readonly framing: Framing;
  bytes: string;
  /** The number of bytes that have been read, and the first read. */
  read: number;
  receive?: Act;
  reply?: Message;
  /** For an HTTP response, what it answers. */
  request?: Message;
  /** For an HTTP request, whether its sender still waits for the reply. */
  isOpen?: boolean;
  /** A message between the same machines that was sent later and read earlier. */
  overtaker?: Message;
}

/** One end of a connection. */
interface End {
  last?: Act;
  framing?: Framing;
  /** Sent, but not read in full. */
  readonly unread: Message[];
  /** The HTTP requests of this end whose replies it has not read. */
  readonly requests: Message[];
}

const HANDLERS = [
  'started',
  'clientStarted',
  'delivered',
  'timer',
  'stored',
  'command',
  'acted',
] as const;
/** The older half is discarded when there are more. */
const TURNS_MAX = 100_000;

export class SystemTrace implements PluginSink, Tracer {
  readonly kinds = [...HANDLERS, 'appLogged', 'appInterrupted'] as const;
  readonly tracer = this;
  /** The turns in which something happened, by the ID of their event, oldest first. */
  readonly turns = new Map<number, Turn>();
  /** The ID of each machine's latest start. */
  readonly boots = new Map<EventView['node'], number>();
  readonly helpers = new Helpers();
  private turn: Turn | undefined;
  private readonly ends = new Map<string, End>();
  /** By machine and path: the last change of a file, and its writes since the last `fsync`. */
  private readonly changes = new Map<string, Act>();
  private readonly unsynced = new Map<string, Act[]>();
  /** By machine and descriptor, the current name of each open file. */
  private readonly names = new Map<string, string>();
  /** For each pair of machines, the latest message that has been read. */
  private readonly newest = new Map<string, Message>();
  private hasLines = false;
  /** The latest block of a package in this turn. */
  private block: Branch | undefined;

  /** @param isOver whether the events that matter have ended */
  constructor(private readonly isOver: (id: number) => boolean) {}

  on(view: EventView): void {
    const { id, time, node, kind, cause } = view;
    if (kind === 'appLogged' || kind === 'appInterrupted') {
      const event = toSimulationEvent(view);
      const act = this.turn?.acts.findLast(({ name }) => name === Reflect.get(event, 'command'));
      if (event.kind === 'appInterrupted' && event.isIdle !== true && act !== undefined)
        act.fault = event;
      if (event.kind !== 'appLogged') return;
      this.add(event.stream, { target: '', site: parseSite(event) }, event.text);
      return;
    }
    this.block = undefined;
    this.turn = this.isOver(id)
      ? undefined
      : { id, time, node, kind, cause, acts: [], lines: new Set(), branches: new Set(), waits: [] };
    if (this.turn === undefined || (kind !== 'started' && kind !== 'clientStarted')) return;
    this.turn.isRestart = this.boots.has(node);
    this.boots.set(node, id);
    for (const key of this.unsynced.keys())
      if (key.startsWith(`${node} `)) this.unsynced.delete(key);
    this.keepTurn();
  }

  onAppBoot(caller: Caller, losses: readonly string[]): void {
    if (this.turn !== undefined) this.turn.losses = losses;
    this.hasLines = true;
    let previous: SourceSite | undefined;
    const seen = new Set<SourceSite>();
    const awaiting = new Set<SourceSite | undefined>();
    const waiters = new Map<string, { turn: Turn; isWaiting: () => boolean }>();
    caller.followLines((site, isWaiting) => {
      const turn = this.keepTurn();
      if (turn === undefined) return;
      const isCalled = turn.lines.size > 0 && previous?.line === site.callers?.[0]?.line;
      if (!seen.has(site)) this.helpers.add(site, isCalled);
      // A function that has waited, or a callback of the disk, only continues earlier work.
      if (isWaiting) awaiting.add(site.callers?.[0]);
      if (turn.lines.size === 0 && turn.kind !== 'stored' && !awaiting.has(site.callers?.[0]))
        this.helpers.addHandler(site);
      seen.add((previous = site));
      turn.lines.delete(site);
      turn.lines.add(site);
      if (!isWaiting) return;
      const last = waiters.get(formatSite(site));
      const rival = last?.turn !== turn && last?.isWaiting() === true ? last.turn : undefined;
      turn.waits.push({ site, isWaiting, rival });
      waiters.set(formatSite(site), { turn, isWaiting });
    });
  }

  onBranch(branch: Branch): void {
    this.keepTurn()?.branches.add(branch);
    if (isInPackage(branch)) this.block = branch;
  }

  onCall(call: SystemCall): (result: unknown) => void {
    const { name, data = '', site, host, args: [file] = [] } = call;
    const target = typeof file === 'number' ? this.names.get(`${host} ${file}`) : undefined;
    const act = this.add(
      name,
      { ...call, target: target ?? call.target },
      typeof data === 'string' ? data : byteStringOf(data),
    );
    // A plug-in reveals only the lines of its system calls.
    if (!this.hasLines && !/^(listen|accept|receive)$/.test(name)) this.helpers.addPath(site);
    return (result) => {
      if (act === undefined) return;
      act.result = Object(result) as NonNullable<Act['result']>;
      if (call.args !== undefined) this.onFileCall(act);
      else if (name === 'accept')
        Object.assign(this.endOf(act, true).last ?? {}, { isAccepted: true });
      else if (name === 'send') this.onSend(act, call.label);
      else if (name === 'receive') this.onReceive(act, call.label);
    };
  }

  onSocket(change: SocketChange, socket: Pick<SystemCall, 'target' | 'site' | 'connection'>): void {
    const act = this.add(change, socket, '');
    if (act !== undefined) act.message = this.endRequest(act);
  }

  /**
   * Returns the acts that explain what a handler found: the last changes of the files that it read,
   * and the closing of the connection on which its input arrived.
   */
  sourcesOf(acts: readonly Act[], connection: unknown, event: number): Act[] {
    const reads = acts.flatMap(({ name, previous }) =>
      name === 'read' && previous ? previous : [],
    );
    // A write that fails often follows a short one.
    const writes = reads.flatMap((last) =>
      last.previous && last.result?.code ? [last, last.previous] : last,
    );
    const ends = [true, false].map(
      (isClient) => this.ends.get(`${String(connection)} ${String(isClient)}`)?.last,
    );
    return [
      ...writes,
      ...ends.flatMap((last) => (last?.name === 'closed' && last.turn.id < event ? last : [])),
    ];
  }

  private endRequest(act: Act): Message | undefined {
    const request = this.endOf(act).requests.shift();
    return request && Object.assign(request, { isOpen: false });
  }

  private keepTurn(): Turn | undefined {
    const { turn, turns } = this;
    if (turn === undefined || turns.has(turn.id)) return turn;
    if (turns.size === TURNS_MAX)
      for (const id of [...turns.keys()].slice(0, TURNS_MAX / 2)) turns.delete(id);
    turns.set(turn.id, turn);
    return turn;
  }

  private add(
    name: Act['name'],
    call: Pick<Act, 'target' | 'site' | 'connection' | 'args' | 'isRequest'>,
    data: string,
  ) {
    const turn = this.keepTurn();
    if (turn === undefined) return undefined;
    // If only a package has run, the user's line is merely the one that once started it.
    const site = (turn.lines.size === 0 ? this.block : handlerOf(call, turn)) ?? call.site;
    const act: Act = { ...call, site, turn, name, data };
    turn.acts.push(act);
    if (act.connection === undefined) return act;
    const end = this.endOf(act);
    act.previous = end.last;
    end.last = act;
    return act;
  }

  /** Only the target of a client has a port. */
  private endOf({ connection, target }: Act, isOther = false): End {
    const key = `${connection!} ${String(target.includes(':') !== isOther)}`;
    if (!this.ends.has(key)) this.ends.set(key, { unread: [], requests: [] });
    return this.ends.get(key)!;
  }

  private onSend(send: Act, given: string | undefined): void {
    const { previous, turn, data: bytes } = send;
    const origin = previous?.name === 'connect' ? previous.turn : turn;
    if (send.connection === undefined) {
      send.message = { send, origin, label: given, framing: undefined, bytes, read: 0 };
      return;
    }
    const end = this.endOf(send);
    const request = this.endOf(send, true).requests.find(({ reply }) => reply === undefined);
    // A server that accepts a WebSocket writes the response itself.
    const status = /^HTTP\/1\.\d ([2-5]\d\d|101)/.exec(bytes)?.[1];
    const label = given ?? (request && status && `${status} ${request.label!}`);
    const open = end.unread.at(-1);
    if (
      label === undefined &&
      open?.send.turn === turn &&
      open.read === 0 &&
      open.label === undefined
    ) {
      open.bytes += bytes;
      return;
    }
    if (label !== undefined) end.framing = framingAfter(bytes);
    const message = (send.message = { send, origin, label, framing: end.framing, bytes, read: 0 });
    end.unread.push(message);
    if (label === undefined) return;
    if (send.target.includes(':')) end.requests.push(Object.assign(message, { isOpen: true }));
    else if (request !== undefined) request.reply = Object.assign(message, { request });
  }

  private onReceive(act: Act, label: string | undefined): void {
    const { count = 0 } = act.result as { count?: number };
    if (act.connection === undefined) {
      act.message = {
        send: act,
        origin: act.turn,
        label,
        framing: undefined,
        bytes: act.data,
        read: act.data.length,
      };
      return;
    }
    const { unread } = this.endOf(act, true);
    act.data = act.data.slice(0, count);
    act.message = count > 0 ? unread[0] : undefined;
    for (let left = count, message; left > 0 && (message = unread[0]) !== undefined;) {
      const length = Math.min(left, message.bytes.length - message.read);
      left -= length;
      if ((message.read += length) === message.bytes.length) unread.shift();
      if (message.receive !== undefined) continue;
      message.receive = act;
      if (this.endOf(act).requests[0]?.reply === message) this.endRequest(act);
      const pair = `${message.origin.node} ${act.turn.node}`;
      const newest = this.newest.get(pair);
      if (newest !== undefined && newest.origin.time > message.origin.time)
        message.overtaker = newest;
      else this.newest.set(pair, message);
    }
  }

  private onFileCall(act: Act): void {
    const { name, turn, target, result, args = [] } = act;
    const keyOf = (path: unknown) => `${turn.node} ${String(path).replace(/^(\/app|\.)\//, '')}`;
    const key = keyOf(target);
    act.previous = this.changes.get(key);
    if (name === 'read' && result!.value) act.data = byteStringOf(result!.value as Uint8Array);
    if (name === 'write') {
      act.isSynced = (result!.value as { needsSync?: boolean } | undefined)?.needsSync ?? false;
      if (!this.unsynced.has(key)) this.unsynced.set(key, []);
      this.unsynced.get(key)!.push(act);
      this.changes.set(key, act);
    } else if (result!.code !== undefined) return;
    else if (name === 'fsync')
      for (const each of this.unsynced.get(key)?.splice(0) ?? []) each.isSynced = true;
    else if (name === 'open') this.names.set(`${turn.node} ${result!.value as number}`, target);
    else if (name === 'rename' || name === 'unlink') {
      const old = keyOf(args[0]);
      this.changes.set(key, (name === 'rename' ? this.changes.get(old) : undefined) ?? act);
      if (name === 'rename') this.unsynced.set(key, this.unsynced.get(old)?.splice(0) ?? []);
      for (const [fd, path] of this.names)
        if (!fd.startsWith(`${turn.node} `)) continue;
        else if (name === 'rename' && keyOf(path) === old) this.names.set(fd, target);
        else if (keyOf(path) === key) this.names.set(fd, `${path} (deleted)`);
    }
  }
}

/** A framework sends a handler's result on behalf of the line that started the server. */
function handlerOf({ site, isRequest }: Pick<Act, 'site' | 'isRequest'>, { lines }: Turn) {
  if (isRequest !== false || site === undefined || lines.has(site)) return undefined;
  return [...lines].findLast(({ callers }) => isSameLine(callers?.[0], site));
}

/** Whether an act emptied a file by opening it. */
export function isTruncation({ name, args, result }: Act): boolean {
  return name === 'open' && ((args![1] as number) & O.TRUNC) !== 0 && result?.value !== undefined;
}

/** Events give a line as `file:line`, or as an empty string. */
export function parseSource(text = ''): SourceSite | undefined {
  const colon = text.lastIndexOf(':');
  return colon < 0
    ? undefined
    : { file: text.slice(0, colon), line: Number(text.slice(colon + 1)) };
}

export function parseSite(event: { source: string; callers?: readonly string[] }) {
  const site = parseSource(event.source);
  return site && { ...site, callers: (event.callers ?? []).map((each) => parseSource(each)!) };
}

export const isSameLine = (a?: SourceSite, b?: SourceSite): boolean =>
  formatSite(a) === formatSite(b);
