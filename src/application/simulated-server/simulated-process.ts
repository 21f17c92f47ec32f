/** One simulated `serve` process: a `ClusterNode` and its `ClusterHost`, at a port of a simulated machine. */

import { type Address, parseAddress } from '../../host/base/address';
import { NodeRequests } from '../../node/cluster/boundary';
import type { GreetingMessage } from '../../node/cluster/catalogs';
import type { ClusterHost, ClusterNodeOptions } from '../../node/cluster/cluster-host';
import { ClusterNode } from '../../node/cluster/cluster-node';
import type { Candidate, StoredIdentity } from '../../node/cluster/identity';
import type { Contact } from '../../host/base/contact';
import type { Host, TimerKind } from '../../host/host';
import type { Message } from '../../host/base/message';
import { Envelope } from '../../simulation/envelope';
import { runProgram } from './run-program';
import type { DataDirectory } from './data-directory';

/**
 * The ports and session IDs of a packet's sender and receiver. Each packet carries them, because
 * the simulated network has no connections and addresses only machines.
 */
interface Route {
  readonly fromPort: number;
  readonly fromSession: number;
  readonly toPort: number;
  /**
   * The receiver's session ID; undefined for a discovery message (greeting), which any process at
   * the port may receive.
   */
  readonly toSession: number | undefined;
  /** For a discovery message and its reply, the address that was dialed, which may be a DNS name. */
  readonly dialed?: Contact | undefined;
}

export type Packet = Envelope<Route>;

/**
 * The disk, timers and lifecycle hooks of a simulated process. A node's main process and a
 * duplicate started from its backup implement them differently.
 */
export interface ProcessEnvironment extends Pick<Host, 'disk' | 'setTimer' | 'record' | 'abort'> {
  readonly directory: DataDirectory;
  restart(reset?: Candidate): never;
  /** Returns the machines that a DNS name currently resolves to. */
  lookup?(name: string): readonly string[];
  /** How long messages currently wait for the machine's CPU. */
  lagTicks?(): number;
}

const IDENTITY_SAVED: TimerKind = { name: 'identitySaved', layer: 'store' };
const RESOLVED: TimerKind = { name: 'resolved', layer: 'membership' };
const SAVE_RETRY_TICKS = 250;

export class SimulatedProcess {
  readonly node: ClusterNode;
  readonly requests = new NodeRequests((input) => {
    this.node.handle(input);
  });
  private unsaved: StoredIdentity | undefined;
  private saves = 0;
  private readonly resolving: string[] = [];
  /** Caches `parseAddress`, which every message needs. */
  private readonly machines = new Map<string, Address | undefined>();

  constructor(
    private readonly machine: Host,
    private readonly environment: ProcessEnvironment,
    private readonly options: ClusterNodeOptions,
  ) {
    this.node = new ClusterNode(this.clusterHost(), options);
  }

  get port(): number {
    return this.options.address.port;
  }

  start(): void {
    this.node.handle({ kind: 'start', stored: this.environment.directory.stored });
  }

  /**
   * Delivers a packet to the node. Drops a packet that is addressed to another port or session ID,
   * such as one sent before the node restarted.
   */
  onPacket(from: Address, packet: Packet): void {
    const { node } = this;
    const { fromPort, fromSession, toPort, toSession = node.session.id, dialed } = packet.header;
    if (toPort !== this.port || toSession !== node.session.id) return;
    const message = packet.message as GreetingMessage;
    switch (message.kind) {
      case 'greeting':
        this.requests.greet(message.body, (body) => {
          if (body !== undefined)
            this.send(from, fromPort, fromSession, { kind: 'greetingReply', body }, dialed);
        });
        return;
      case 'greetingReply':
        node.handle({ kind: 'greetingReply', contact: dialed!, reply: message.body });
        return;
      default:
        if (fromSession === toSession) node.handle({ kind: 'ownMessage', message });
        else node.handle({ kind: 'message', from, session: fromSession, message });
    }
  }

  onTimer(kind: TimerKind, data: number): void {
    if (kind === IDENTITY_SAVED) this.finishSave();
    else if (kind === RESOLVED) this.finishLookup(this.resolving.shift()!);
    else
      this.node.handle({
        kind: 'timer',
        timer: kind,
        data,
        lagTicks: this.environment.lagTicks?.() ?? 0,
      });
  }

  private finishLookup(name: string): void {
    const addresses = this.environment.lookup?.(name) ?? [];
    this.node.handle({ kind: 'resolved', name, addresses });
  }

  private finishSave(): void {
    const { directory } = this.environment;
    if (directory.disk.isFull || directory.disk.errors.length > 0) {
      this.environment.setTimer(SAVE_RETRY_TICKS, IDENTITY_SAVED);
      return;
    }
    directory.save(this.unsaved!);
    this.unsaved = undefined;
    this.node.handle({ kind: 'saved', count: this.saves });
  }

  private machineAt(host: string): Address | undefined {
    return this.machines.getOrInsertComputed(host, parseAddress);
  }

  private send(
    to: Address,
    toPort: number,
    toSession: number | undefined,
    message: Message | GreetingMessage,
    dialed?: Contact,
  ): void {
    const route = {
      fromPort: this.port,
      fromSession: this.node.session.id,
      toPort,
      toSession,
      dialed,
    };
    this.machine.send(to, new Envelope(message, route));
  }

  private clusterHost(): ClusterHost {
    const { machine, environment } = this;
    return {
      ...environment,
      maxMessageBytes: machine.maxMessageBytes,
      knobs: machine.knobs,
      random: machine.random,
      monotonicNow: machine.monotonicNow.bind(machine),
      wallNow: machine.wallNow.bind(machine),
      cancel: machine.cancel.bind(machine),
      halt: environment.abort,
      runProgram: (input) => runProgram(input, this.options.settings.redis?.scripting),
      greet: (contact, body) => {
        const to = this.machineAt(environment.lookup?.(contact.host)[0] ?? contact.host);
        if (to !== undefined)
          this.send(to, contact.port, undefined, { kind: 'greeting', body }, contact);
      },
      resolve: (name) => {
        this.resolving.push(name);
        environment.setTimer(1, RESOLVED);
      },
      sendTo: ({ host, port, session }, message) => {
        const to = this.machineAt(host) ?? this.machineAt(environment.lookup?.(host)[0] ?? host);
        if (to !== undefined) this.send(to, port, session, message);
      },
      sendToSelf: (message) => {
        this.send(machine.self, this.port, this.node.session.id, message);
      },
      discard: () => undefined,
      reply: (id, reply) => {
        this.requests.onReply(id, reply);
      },
      save: (identity) => {
        const ticks = environment.directory.disk.ticksFor({ kind: 'fsyncNames' });
        if (this.unsaved === undefined) environment.setTimer(ticks, IDENTITY_SAVED);
        this.unsaved = identity;
        this.saves++;
      },
    };
  }
}
