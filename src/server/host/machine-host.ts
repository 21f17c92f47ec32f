/** The `Host` of a real node: system clocks, timers, randomness, files and peer connections. */

import { randomInt } from 'node:crypto';
import type { LookupFunction } from 'node:net';
import type { ClusterHost, Endpoint } from '../../node/cluster/cluster-host';
import type { ClusterNode } from '../../node/cluster/cluster-node';
import type { Greeting } from '../../node/cluster/greeting';
import type { Candidate, Contact, StoredIdentity } from '../../node/cluster/identity';
import type { TimerId, TimerKind } from '../../node/host';
import type { Message, RecordedEvent } from '../../node/message';
import { FileDisk } from './file-disk';
import { IdentityWriter } from './identity-writer';
import { Dialer } from '../net/dialer';
import type { Credentials } from '../net/outbound-connection';
import { Peers } from '../net/peers';

/** The longest delay that `setTimeout` supports; a longer one would fire immediately. */
const TIMER_DELAY_MAX_MS = 0x7fff_ffff;

/** Why a node stopped itself or asked to be restarted. */
export type SessionExit =
  | { readonly kind: 'diskFailed' }
  | { readonly kind: 'halt'; readonly reason: string }
  | { readonly kind: 'restart'; readonly reset: Candidate | undefined };

/** Thrown to unwind the call stack when the node stops or restarts itself. */
class NodeExit extends Error {
  constructor(readonly exit: SessionExit) {
    super(exit.kind);
  }
}

export interface MachineHostOptions {
  readonly directory: string;
  readonly credentials: Credentials;
  readonly lookup?: LookupFunction | undefined;
  readonly record: (event: RecordedEvent) => void;
  readonly exited: (exit: SessionExit) => void;
}

export class MachineHost implements ClusterHost {
  readonly maxMessageBytes = 65_536;
  readonly disk: FileDisk;
  readonly peers: Peers;
  readonly random = { below: (bound: number) => randomInt(bound) };
  private readonly dialer: Dialer;
  private readonly identity: IdentityWriter;
  private readonly timers = new Map<TimerId, NodeJS.Timeout | NodeJS.Immediate>();
  private lastTimer = 0;
  /** Messages that the node sent to itself in this turn of the event loop. */
  private toSelf: Message[] = [];
  private node: ClusterNode | undefined;

  constructor(private readonly options: MachineHostOptions) {
    this.dialer = new Dialer(options.credentials.certificates, options.lookup);
    this.peers = new Peers(options.credentials, this.dialer, this.call);
    this.disk = new FileDisk(options.directory, (token, result) => {
      this.call((node) => {
        node.onDisk(token, result);
      });
    });
    this.identity = new IdentityWriter(options.directory, ({ message }) => {
      // A failed write of `node.json` is fatal only during startup. An active node keeps serving
      // while the write is retried.
      if (this.node?.active === undefined) this.call(() => this.halt(message));
    });
  }

  run(node: ClusterNode, stored: StoredIdentity | undefined): void {
    this.node = node;
    this.call(() => {
      node.start(stored);
    });
  }

  /** Stops the node, and resolves once its files are closed. */
  async close(): Promise<void> {
    this.node = undefined;
    for (const timer of this.timers.values()) stopTimer(timer);
    this.peers.close();
    await Promise.all([this.identity.close(), this.disk.close()]);
  }

  /**
   * Runs an action on the node, unless the node has stopped. All messages, timers and requests
   * reach the node through this function.
   */
  readonly call = (action: (node: ClusterNode) => void): void => {
    if (this.node === undefined) return;
    try {
      action(this.node);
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

  greet(contact: Contact, greeting: Greeting): void {
    this.peers.greet(contact, greeting);
  }

  resolve(name: string): void {
    void this.dialer.resolve(name).then((addresses) => {
      this.call((node) => {
        node.onResolved(name, addresses);
      });
    });
  }

  sendTo(endpoint: Endpoint, message: Message): void {
    this.peers.send(endpoint, message);
  }

  sendToSelf(message: Message): void {
    if (this.toSelf.push(message) === 1) setImmediate(this.call, this.deliverOwn);
  }

  save(identity: StoredIdentity, then?: () => void): void {
    this.identity.save(identity, then && this.call.bind(this, then));
  }

  setTimer(delay: number, kind: TimerKind, data = 0): TimerId {
    const timer = ++this.lastTimer;
    this.schedule(timer, delay, () => {
      this.timers.delete(timer);
      this.call((node) => {
        node.onTimer(kind, data);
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

  private readonly deliverOwn = (node: ClusterNode): void => {
    const messages = this.toSelf;
    this.toSelf = [];
    for (const message of messages) node.onOwnMessage(message);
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
