/** The `Host` of a real node: system clocks, timers, randomness, files and peer connections. */

import { randomInt } from 'node:crypto';
import type { LookupFunction } from 'node:net';
import { InFlightMap } from '../../host/base/in-flight-map';
import { type NodeBoundary, type NodeInput, NodeRequests } from '../../node/cluster/boundary';
import type { ClusterHost, Endpoint } from '../../node/cluster/cluster-host';
import type { Greeting } from '../../node/cluster/greeting';
import type { Candidate, StoredIdentity } from '../../node/cluster/identity';
import { LAG_TICKS_MIN } from '../../node/cluster/saturation-monitor';
import type { Contact } from '../../host/base/contact';
import type { DiskResult, DiskToken, TimerId, TimerKind } from '../../host/host';
import type { Message, RecordedEvent } from '../../host/base/message';
import { loadLuaEngine, luaEngine } from '../../lua/engine';
import type { ProcedureInput, TimedProcedureOutput } from '../../host/procedure';
import { evaluateProcedure } from '../../node/redis/sandbox/procedure';
import type { DirectoryGuard } from './directory-guard';
import { FileDisk, isCausedByFullDisk } from './file-disk';
import { IdentityWriter } from './identity-writer';
import { Dialer } from '../net/dialer';
import type { Credentials } from '../net/outbound-connection';
import { PeerTransport } from '../net/peer-transport';

/** The longest delay that `setTimeout` supports; a longer one would fire immediately. */
const TIMER_DELAY_MAX_MS = 0x7fff_ffff;
/**
 * How many consecutive batches of a node's messages to itself are delivered before the event loop
 * continues. Without a limit, an endless exchange would block all I/O.
 */
const OWN_BATCHES_MAX = 8;

/** Why a node stopped itself or asked to be restarted. */
export type SessionExit =
  | { readonly kind: 'diskFailed' }
  | { readonly kind: 'directoryLost' }
  | { readonly kind: 'halt'; readonly reason: string }
  | { readonly kind: 'restart'; readonly reset: Candidate | undefined };

/** Thrown to unwind the call stack when the node stops or restarts itself. */
class NodeExit extends Error {
  constructor(readonly exit: SessionExit) {
    super(exit.kind);
  }
}

export interface MachineHostOptions {
  readonly guard: DirectoryGuard;
  readonly credentials: Credentials;
  /** Called whenever the node's identity, which includes its peers, changes. */
  readonly onIdentity?: (identity: StoredIdentity) => void;
  readonly lookup?: LookupFunction | undefined;
  /** Whether the node runs Lua scripts; true by default. */
  readonly scripting?: boolean | undefined;
  /** Called once if the Lua engine cannot be loaded. */
  readonly onLuaFailure?: (reason: string) => void;
  readonly record: (event: RecordedEvent) => void;
  readonly exited: (exit: SessionExit) => void;
}

export class MachineHost implements ClusterHost {
  readonly maxMessageBytes = 65_536;
  readonly disk: FileDisk;
  readonly peers: PeerTransport;
  readonly requests = new NodeRequests((input) => {
    this.deliver(input);
  });
  readonly random = { below: (bound: number) => randomInt(bound) };
  private readonly dialer: Dialer;
  private readonly identity: IdentityWriter;
  private readonly timers = new InFlightMap<TimerId, NodeJS.Timeout | NodeJS.Immediate>();
  private lastTimer = 0;
  /** Messages that the node sent to itself and that have not been delivered yet. */
  private toSelf: Message[] = [];
  /** The number of batches of `toSelf` delivered since the queue was last left empty. */
  private ownBatches = 0;
  private node: NodeBoundary | undefined;
  private isHandling = false;
  /** Inputs that the node's own replies and events caused while it was handling another input. */
  private readonly deferred: NodeInput[] = [];
  private saves = 0;
  private hasReportedLua = false;

  constructor(private readonly options: MachineHostOptions) {
    this.dialer = new Dialer(options.credentials.certificates, options.lookup);
    this.peers = new PeerTransport(options.credentials, this.dialer, {
      deliver: this.deliver,
      requests: this.requests,
    });
    const onResult = (token: DiskToken, result: DiskResult) => {
      this.deliver({ kind: 'disk', token, result });
    };
    const { guard } = options;
    this.disk = new FileDisk(guard.lock.path, onResult, undefined, guard.table, guard);
    this.identity = new IdentityWriter(guard, (error) => {
      this.deliver({
        kind: 'saveFailed',
        reason: error.message,
        isFull: isCausedByFullDisk(error),
      });
    });
    guard.onLoss = () => {
      this.node = undefined;
      options.exited({ kind: 'directoryLost' });
    };
  }

  run(node: NodeBoundary, stored: StoredIdentity | undefined): void {
    this.node = node;
    this.deliver({ kind: 'start', stored });
  }

  /** Stops the node, and resolves once its files are closed. */
  async close(): Promise<void> {
    this.node = undefined;
    for (const timer of this.timers.values()) stopTimer(timer);
    this.peers.close();
    await Promise.all([this.identity.close(), this.disk.close()]);
  }

  /** Passes an input to the node, unless the node has stopped. */
  private readonly deliver = (input: NodeInput): void => {
    const { node, deferred } = this;
    if (node === undefined) return;
    if (this.isHandling) {
      deferred.push(input);
      return;
    }
    this.isHandling = true;
    try {
      node.handle(input);
      // The loop also visits the inputs that are added while it runs.
      for (const each of deferred) node.handle(each);
      if (deferred.length > 0) deferred.length = 0;
      this.isHandling = false;
    } catch (error) {
      this.node = undefined;
      if (!(error instanceof NodeExit)) throw error;
      this.options.exited(error.exit);
    }
  };

  monotonicNow(): number {
    return Math.floor(performance.now());
  }

  wallNow(): number {
    return Date.now();
  }

  runProgram(input: ProcedureInput): TimedProcedureOutput {
    let startedAt = performance.now();
    const lua = () => {
      // Loading the engine is not the procedure's time, which would delay the procedures after it.
      const loadingAt = performance.now();
      const failure = loadLuaEngine();
      startedAt += performance.now() - loadingAt;
      if (failure === undefined) return luaEngine;
      if (!this.hasReportedLua) this.options.onLuaFailure?.(failure.message);
      this.hasReportedLua = true;
      return failure;
    };
    const output = evaluateProcedure(input, this.options.scripting === false ? undefined : lua);
    return { ...output, micros: Math.round(1000 * (performance.now() - startedAt)) };
  }

  greet(contact: Contact, greeting: Greeting): void {
    this.peers.greet(contact, greeting);
  }

  resolve(name: string): void {
    void this.dialer.resolve(name).then((addresses) => {
      this.deliver({ kind: 'resolved', name, addresses });
    });
  }

  sendTo(endpoint: Endpoint, message: Message): void {
    this.peers.send(endpoint, message);
  }

  sendToSelf(message: Message): void {
    if (this.toSelf.push(message) > 1) return;
    // Delivery within this turn lets the resulting messages share its socket writes.
    if (this.ownBatches < OWN_BATCHES_MAX) process.nextTick(this.deliverOwn);
    else setImmediate(this.deliverOwn);
  }

  discard(): void {
    // This call has no effect, except that it is recorded.
  }

  reply(id: number, reply: unknown): void {
    this.requests.onReply(id, reply);
  }

  save(identity: StoredIdentity): void {
    const count = ++this.saves;
    this.options.onIdentity?.(identity);
    this.identity.save(identity, () => {
      this.deliver({ kind: 'saved', count });
    });
  }

  setTimer(delay: number, kind: TimerKind, data = 0): TimerId {
    const timer = ++this.lastTimer;
    const dueAt = this.monotonicNow() + delay;
    this.schedule(timer, delay, () => {
      this.timers.delete(timer);
      // A timer waits for the event loop as long as a message does.
      const lagTicks = this.monotonicNow() - dueAt;
      this.deliver({
        kind: 'timer',
        timer: kind,
        data,
        ...(lagTicks >= LAG_TICKS_MIN && { lagTicks }),
      });
    });
    return timer;
  }

  cancel(timer: TimerId): void {
    const waiting = this.timers.get(timer);
    if (waiting !== undefined) stopTimer(waiting);
    this.timers.delete(timer);
  }

  abort(): never {
    throw new NodeExit({ kind: 'diskFailed' });
  }

  restart(reset?: Candidate): never {
    throw new NodeExit({ kind: 'restart', reset });
  }

  halt(reason: string): never {
    throw new NodeExit({ kind: 'halt', reason });
  }

  record(event: RecordedEvent): void {
    this.options.record(event);
  }

  private readonly deliverOwn = (): void => {
    const messages = this.toSelf;
    this.toSelf = [];
    this.ownBatches++;
    for (const message of messages) this.deliver({ kind: 'ownMessage', message });
    if (this.toSelf.length === 0) this.ownBatches = 0;
  };

  private schedule(timer: TimerId, delay: number, then: () => void): void {
    const next = () => {
      this.schedule(timer, delay - TIMER_DELAY_MAX_MS, then);
    };
    const waiting =
      delay === 0
        ? setImmediate(then)
        : setTimeout(delay > TIMER_DELAY_MAX_MS ? next : then, Math.min(delay, TIMER_DELAY_MAX_MS));
    this.timers.set(timer, waiting);
  }
}

function stopTimer(timer: NodeJS.Timeout | NodeJS.Immediate): void {
  if ('hasRef' in timer && 'refresh' in timer) clearTimeout(timer);
  else clearImmediate(timer);
}
