/** Notices when a program meets behavior that Redis does not have, so that a failure can say so. */

import type { Address } from '../../../host/base/address';
import { matchesGlob } from '../../../node/redis/commands/glob';
import type { AppCalled, RecordedAppEvent } from '../../../scenario/model/app-events';
import { type Access, accessOf, isRedisCommand } from './call-access';

/** Bounds the time that a long pipeline takes, since each call is compared with those in flight. */
const IN_FLIGHT_MAX = 256;

interface Call extends Access {
  readonly node: Address;
  readonly command: string;
  readonly source: string;
  /** Whether its process had a call on another key in flight at the same time. */
  isPipelined: boolean;
}

export class RedisDifferences {
  /** The latest instance of each kind of difference. */
  private readonly notes = new Map<'error' | 'atomicity' | 'order', string>();
  private readonly inFlight = new Map<number, Call>();
  /** The commands that each process has sent since MULTI. */
  private readonly transactions = new Map<Address, Access[]>();

  on(node: Address, event: RecordedAppEvent): void {
    if (event.kind === 'appStarted' || event.kind === 'appDisconnected') this.onReset(node);
    if (!('call' in event) || !isRedisCommand(event.command)) return;
    if (event.kind === 'appCalled') this.onCall(node, event);
    else if (event.kind === 'appServed') this.inFlight.delete(event.call);
    else if (event.kind === 'appReplied' && event.isError) {
      const [code] = /^(UNKNOWN|UNAVAILABLE|PARTIAL)\b/.exec(event.reply) ?? [];
      if (code !== undefined)
        this.notes.set('error', `${event.command} got the error ${code}, which only ringsim sends`);
    }
  }

  /** Returns a suffix for the reason of a failure, or an empty string. */
  describe(): string {
    if (this.notes.size === 0) return '';
    return `; this may not fail with Redis: ${[...this.notes.values()].join(', and ')}`;
  }

  /** A canceled write of several keys may stay incomplete, so it overlaps all later calls. */
  private onReset(node: Address): void {
    this.transactions.delete(node);
    for (const [id, call] of this.inFlight)
      if (call.node === node && !(call.isWrite && isSplit(call))) this.inFlight.delete(id);
  }

  private onCall(node: Address, event: AppCalled): void {
    const access = this.unlessQueued(node, event);
    if (access === undefined || (access.keys.length === 0 && !isSplit(access))) return;
    const { command, source } = event;
    const call = { ...access, node, command, source, isPipelined: false };
    const others = [...this.inFlight.values()];
    for (const other of others)
      if (other.node === node && !shareKey(call, other))
        call.isPipelined = other.isPipelined = true;
    for (const other of others)
      if ((call.isWrite || other.isWrite) && shareKey(call, other)) this.onConflict(other, call);
    this.inFlight.set(event.call, call);
    if (others.length === IN_FLIGHT_MAX) this.inFlight.delete(this.inFlight.keys().next().value!);
  }

  /** The commands of a transaction access their keys at EXEC. */
  private unlessQueued(node: Address, event: AppCalled): Access | undefined {
    if (event.command === 'MULTI') this.transactions.set(node, []);
    const queued = this.transactions.get(node);
    if (queued === undefined) return accessOf(event);
    queued.push(accessOf(event));
    if (event.command === 'EXEC' || event.command === 'DISCARD') this.transactions.delete(node);
    if (event.command !== 'EXEC') return undefined;
    const keys = [...new Set(queued.flatMap((access) => access.keys))];
    return { keys, isWrite: queued.some(({ isWrite }) => isWrite) };
  }

  private onConflict(...calls: [Call, Call]): void {
    const split = calls.find(isSplit);
    const pipelined = calls.find(({ isPipelined }) => isPipelined);
    if (split !== undefined)
      this.notes.set('atomicity', `${nameOf(split)} is atomic only per key in ringsim`);
    else if (pipelined !== undefined && calls[0].node !== calls[1].node)
      this.notes.set('order', `ringsim can reorder the pipeline of ${nameOf(pipelined)}`);
  }
}

/** Whether Redis runs a call as one step, and ringsim as several. */
function isSplit({ keys, pattern }: Access): boolean {
  return keys.length > 1 || pattern !== undefined;
}

function shareKey(a: Access, b: Access): boolean {
  const covers = ({ keys, pattern }: Access, key: string) =>
    pattern === undefined ? keys.includes(key) : matchesGlob(key, pattern);
  return a.keys.some((key) => covers(b, key)) || b.keys.some((key) => covers(a, key));
}

function nameOf({ command, source }: Call): string {
  return source === '' ? command : `${command} (${source})`;
}
