/** Stands between a socket and its connection to the built-in store, to record and interrupt commands. */

import { Queue } from '../../host/base/queue';
import type { Connection } from '../../runtime/machine/connection';
import type {
  CommandOrigin,
  Endpoint,
  HostSocket,
  SocketEvents,
} from '../../runtime/machine/system-calls';
import type { SourceSite } from '../../runtime/process-types';
import {
  type NodeReplyMessage,
  nodeReplyMessages,
} from '../../hash-table/messages/client-messages';
import { byteStringOf, bytesOf, textOf } from '../../node/redis/protocol/byte-string';
import type { CallDescription } from '../../runtime/services';
import {
  type AppDisconnected,
  ARGS_MAX,
  type RecordedAppEvent,
} from '../../scenario/model/app-events';
import type { Call, Hit } from '../faults/interrupts';
import { refusalIn } from '../simulated-server/refusals';
import {
  displayText,
  formatReply,
  type Frame,
  FrameReader,
  wordsOf,
} from '../simulated-server/resp-frames';

/** Carries the messages of `ringsim/client`, which reports its calls itself. */
const LIBRARY_COMMAND = 'RINGSIM';
/** Commands that clients send on their own to manage a connection. */
const HOUSEKEEPING = ['AUTH', 'CLIENT', 'HELLO', 'INFO', 'QUIT', 'SELECT', LIBRARY_COMMAND];
/** Clients try these on their own, and expect that a server may lack them. */
const OPTIONAL = /^CLIENT (MAINT_NOTIFICATIONS|CAPA)$/i;
const KEYLESS = ['COMMAND', 'CONFIG', 'ECHO', 'KEYS', 'PING', 'SCAN', 'SCRIPT'];

/** A command that has no reply yet. */
interface Pending {
  readonly bytes: string;
  readonly words: readonly string[];
  /** The recorded call; undefined for connection commands such as AUTH. */
  readonly call: Call | undefined;
  readonly origin: CommandOrigin;
}

export interface UnansweredCall {
  readonly bytes: string;
  readonly call: Call;
}

/** The process that owns a socket. */
export interface TapOwner {
  /** The calls of `ringsim/client` that are in progress, by request number. */
  readonly libraryCalls: ReadonlyMap<number, Call>;
  /** Whether an `interrupt` holds up the input and output of the process. */
  readonly isHeld: boolean;
  record(event: RecordedAppEvent): void;
  /** Runs an action now, or when the hold ends. A crash discards it. */
  whenRunning(action: () => void): void;
  onCall(description: CallDescription, site: SourceSite | undefined, bytes: string): Call;
  /** Stops the run. */
  unsupported(message: string, site: SourceSite | undefined): never;
  onDisconnected(tap: RedisTap, unanswered: readonly UnansweredCall[]): void;
  takeInterrupt(call: Call, before: 'send' | 'reply'): Hit | undefined;
  /** @param taps the connections that a `reset` affects */
  interrupt(hit: Hit, taps: readonly RedisTap[]): void;
}

export class RedisTap implements HostSocket {
  readonly isWithStore = true;
  readonly addresses: HostSocket['addresses'];
  private isConnected = false;
  private isClosing = false;
  private isDisconnected = false;
  /** Whether the program has released its socket. */
  private isClosed = false;
  /** Whether a fault has reset the connection, even if the process does not know yet. */
  private isAborted = false;
  /** The events that the socket has yet to get. Each waits until the program has handled the last. */
  private readonly inputs = new Queue<() => void>();
  private carriesLibrary = false;
  private readonly requests = new FrameReader();
  private readonly served = new FrameReader();
  private readonly replies = new FrameReader();
  private readonly unserved: Pending[] = [];
  private readonly unanswered: Pending[] = [];

  /**
   * @param number identifies the connection in events
   * @param dialed the address that the program sees, which may be that of the load balancer
   */
  constructor(
    private readonly process: TapOwner,
    private readonly connection: Connection,
    private readonly number: number,
    dialed: Endpoint,
    private readonly events: SocketEvents,
  ) {
    this.addresses = {
      ...connection.addresses,
      remoteAddress: dialed.address,
      remotePort: dialed.port,
    };
    const observed: SocketEvents = {
      connected: this.receive.bind(this, this.onConnected.bind(this)),
      data: (bytes) => {
        for (const reply of this.replies.read(byteStringOf(bytes)))
          this.receive(this.onReply.bind(this, reply));
      },
      drained: events.drained.bind(events),
      ended: this.receive.bind(this, this.onEnded.bind(this)),
      failed: (...failure) => {
        this.receive(this.onFailed.bind(this, ...failure));
      },
    };
    this.send(connection.connect.bind(connection, observed));
  }

  get isFull(): boolean {
    return this.connection.isFull;
  }

  get isForgotten(): boolean {
    return this.connection.isForgotten;
  }

  get writeError(): HostSocket['writeError'] {
    return this.connection.writeError;
  }

  write(bytes: Uint8Array, origins: readonly CommandOrigin[]): void {
    const { process, connection } = this;
    const send = (batch: string) => {
      if (batch !== '')
        this.send(connection.write.bind(connection, bytesOf(batch), origins, undefined));
    };
    let batch = '';
    for (const [i, request] of this.requests.read(byteStringOf(bytes)).entries()) {
      const words = wordsOf(request);
      const [name, ...args] = words;
      // The server does not reply to an empty request.
      if (name === undefined) continue;
      const command = name.toUpperCase();
      this.isClosing ||= command === 'QUIT';
      this.carriesLibrary ||= command === LIBRARY_COMMAND;
      const origin = origins[Math.min(i, origins.length - 1)]!;
      const call = HOUSEKEEPING.includes(command)
        ? undefined
        : process.onCall(
            { command, key: keyOf(command, args), args: args.slice(0, ARGS_MAX).map(displayText) },
            origin.site,
            request.bytes,
          );
      const pending = { bytes: request.bytes, words, call, origin };
      this.unserved.push(pending);
      this.unanswered.push(pending);
      const hit = call && process.takeInterrupt(call, 'send');
      if (hit !== undefined) {
        // The commands that precede this one in a pipeline are sent.
        send(batch);
        batch = '';
        process.interrupt(hit, [this]);
      }
      batch += request.bytes;
    }
    send(batch);
  }

  expectsInput(): boolean {
    return !this.isConnected || this.isClosing || this.isForgotten || this.unanswered.length > 0;
  }

  end(): void {
    this.isClosing = true;
    this.send(this.connection.end.bind(this.connection));
  }

  close(cancelsEnd?: boolean): void {
    this.isClosed = true;
    this.disconnect(this.isAborted || this.writeError !== undefined ? 'reset' : 'closed');
    this.send(this.connection.close.bind(this.connection, cancelsEnd));
  }

  reset(): void {
    this.send(this.connection.reset.bind(this.connection));
  }

  setPaused(isPaused: boolean): void {
    this.connection.setPaused(isPaused);
  }

  setKeepAlive(periodMs: number | undefined): void {
    this.connection.setKeepAlive(periodMs);
  }

  /** Resets both ends, and discards the replies that the program has not read. */
  abort(): void {
    this.isAborted = true;
    this.connection.abort();
  }

  /** Observes the replies as the node writes them. */
  onServed(bytes: string): void {
    for (const reply of this.served.read(bytes)) {
      const { call, origin, words = [] } = this.unserved.shift() ?? {};
      const refusal = refusalIn(reply, words);
      if (refusal !== undefined && !OPTIONAL.test(words.slice(0, 2).join(' '))) {
        const problem = `the simulated server is not Redis, and replied: ${refusal}`;
        this.process.unsupported(origin?.withAdvice(problem) ?? problem, origin?.site);
      }
      if (call === undefined) continue;
      const from = this.connection.peer;
      this.process.record({ kind: 'appServed', ...call, ...outcomeOf(reply), from });
    }
  }

  private send(action: () => void): void {
    if (!this.process.isHeld) action();
    else
      this.process.whenRunning(() => {
        action();
        // This runs between turns, and the process may never have another.
        this.connection.flush();
      });
  }

  private receive(input: () => void): void {
    this.inputs.push(input);
    this.connection.caller.whenIdle(this.handleInput);
  }

  private readonly handleInput = (): void => {
    const { process, inputs } = this;
    const { caller } = this.connection;
    if (process.isHeld) process.whenRunning(caller.turn.bind(caller, this.handleInput));
    else if (!this.isClosed && inputs.length > 0) {
      inputs.shift()!();
      caller.whenIdle(this.handleInput);
    }
  };

  private onReply(reply: Frame): void {
    const { process } = this;
    if (this.isAborted) return;
    const call = this.unanswered[0]?.call;
    const answered = call ?? this.libraryCallOf(reply);
    const hit = answered && process.takeInterrupt(answered, 'reply');
    if (hit !== undefined) process.interrupt(hit, [this]);
    process.whenRunning(() => {
      if (this.isAborted || this.isClosed) return;
      this.unanswered.shift();
      if (call !== undefined) process.record({ kind: 'appReplied', ...call, ...outcomeOf(reply) });
      this.events.data(bytesOf(reply.bytes));
    });
  }

  /** Returns the call of `ringsim/client` that a reply concludes, if any. */
  private libraryCallOf({ value }: Frame): Call | undefined {
    if (!this.carriesLibrary || typeof value !== 'string') return undefined;
    const message = nodeReplyMessages.decode(bytesOf(value)) as NodeReplyMessage | undefined;
    if (message === undefined || !('request' in message)) return undefined;
    const isPrepared = message.kind === 'clientReply' && message.step === 'clientPrepare';
    return isPrepared ? undefined : this.process.libraryCalls.get(message.request);
  }

  private onConnected(): void {
    this.isConnected = true;
    this.process.record({
      kind: 'appConnected',
      connection: this.number,
      to: this.connection.peer,
    });
    this.events.connected();
  }

  private onEnded(): void {
    this.disconnect(this.isAborted ? 'reset' : 'closed');
    this.events.ended();
  }

  private onFailed(...failure: Parameters<SocketEvents['failed']>): void {
    this.disconnect(this.isConnected ? 'reset' : 'refused');
    this.events.failed(...failure);
  }

  private disconnect(reason: AppDisconnected['reason']): void {
    const { process } = this;
    if (this.isDisconnected) return;
    this.isDisconnected = true;
    const lost = this.unanswered.flatMap(({ call, bytes }) => (call ? { call, bytes } : []));
    const unanswered = lost.map(({ call }) => call.call);
    process.record({ kind: 'appDisconnected', connection: this.number, reason, unanswered });
    process.onDisconnected(this, lost);
  }
}

function outcomeOf(reply: Frame): { readonly reply: string; readonly isError: boolean } {
  return { reply: formatReply(reply), isError: reply.type === '-' };
}

function keyOf(command: string, args: readonly string[]): string {
  if (KEYLESS.includes(command)) return '';
  if (!command.startsWith('EVAL')) return textOf(args[0] ?? '');
  return args[1] === '0' ? '' : textOf(args[2] ?? '');
}
