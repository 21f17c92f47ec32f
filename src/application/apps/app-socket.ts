/** A process's end of a connection to the built-in store. It records and interrupts Redis commands. */

import type { CommandOrigin, HostSocket, SocketEvents } from '../../runtime/machine/system-calls';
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
import type { Endpoint } from '../simulated-server/tcp';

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
export interface SocketOwner {
  /** The calls of `ringsim/client` that are in progress, by request number. */
  readonly libraryCalls: ReadonlyMap<number, Call>;
  record(event: RecordedAppEvent): void;
  /** Runs an action now, unless an `interrupt` holds the process up. A crash discards it. */
  whenRunning(action: () => void): void;
  /** Like `whenRunning`, for an action that runs the program's code. */
  turn(action: () => void): void;
  /** Like `turn`, but after the current one. */
  later(action: () => void): void;
  onCall(description: CallDescription, site: SourceSite | undefined, bytes: string): Call;
  /** Stops the run. */
  unsupported(message: string, site: SourceSite | undefined): never;
  onDisconnected(socket: AppSocket, unanswered: readonly UnansweredCall[]): void;
  takeInterrupt(call: Call, before: 'send' | 'reply'): Hit | undefined;
  /** @param sockets the connections that a `reset` affects */
  interrupt(hit: Hit, sockets: readonly AppSocket[]): void;
}

export class AppSocket implements HostSocket {
  private isConnected = false;
  private isClosing = false;
  private isClosed = false;
  /** Whether a fault has reset the connection, even if the process does not know yet. */
  private isReset = false;
  private carriesLibrary = false;
  private readonly requests = new FrameReader();
  private readonly served = new FrameReader();
  private readonly replies = new FrameReader();
  private readonly unserved: Pending[] = [];
  private readonly unanswered: Pending[] = [];

  constructor(
    private readonly process: SocketOwner,
    private readonly endpoint: Endpoint,
    private readonly events: SocketEvents,
  ) {
    endpoint.listener = (flag, bytes) => {
      if (flag === 'data')
        for (const reply of this.replies.read(bytes)) this.turn(this.onReply.bind(this, reply));
      else this.turn(this.onControl.bind(this, flag));
    };
    process.whenRunning(endpoint.send.bind(endpoint, 'syn', ''));
  }

  write(bytes: Uint8Array, origins: readonly CommandOrigin[]): void {
    const { process, endpoint } = this;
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
        process.whenRunning(endpoint.write.bind(endpoint, batch));
        batch = '';
        process.interrupt(hit, [this]);
      }
      batch += request.bytes;
    }
    process.whenRunning(endpoint.write.bind(endpoint, batch));
  }

  expectsInput(): boolean {
    return !this.isConnected || this.isClosing || this.isReset || this.unanswered.length > 0;
  }

  end(): void {
    this.isClosing = true;
    this.process.whenRunning(this.endpoint.send.bind(this.endpoint, 'fin', ''));
  }

  close(): void {
    this.disconnect('closed');
  }

  /** Resets the connection. Nothing more is sent, and the process learns of it in its next turn. */
  reset(): void {
    this.endpoint.close('rst');
    this.isReset = true;
    this.process.later(this.onControl.bind(this, 'rst'));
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
      const from = this.endpoint.peer.machine;
      this.process.record({ kind: 'appServed', ...call, ...outcomeOf(reply), from });
    }
  }

  private turn(action: () => void): void {
    this.process.turn(() => {
      if (!this.isClosed && !this.isReset) action();
    });
  }

  private onReply(reply: Frame): void {
    const { process } = this;
    const call = this.unanswered[0]?.call;
    const answered = call ?? this.libraryCallOf(reply);
    const hit = answered && process.takeInterrupt(answered, 'reply');
    if (hit !== undefined) process.interrupt(hit, [this]);
    const deliver = () => {
      this.unanswered.shift();
      if (call !== undefined) process.record({ kind: 'appReplied', ...call, ...outcomeOf(reply) });
      this.events.data(bytesOf(reply.bytes));
    };
    if (hit === undefined) deliver();
    else
      process.whenRunning(() => {
        if (!this.isReset) deliver();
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

  private onControl(flag: 'syn' | 'fin' | 'rst'): void {
    const { endpoint, events, isConnected } = this;
    if (this.isClosed) return;
    if (flag === 'syn') {
      this.isConnected = true;
      const { connection, peer } = endpoint;
      this.process.record({ kind: 'appConnected', connection, to: peer.machine });
      events.connected();
    } else if (flag === 'fin') {
      this.disconnect('closed');
      events.ended();
    } else {
      this.disconnect(isConnected ? 'reset' : 'refused');
      events.failed(isConnected ? 'ECONNRESET' : 'ECONNREFUSED');
    }
  }

  private disconnect(reason: AppDisconnected['reason']): void {
    const { process, endpoint } = this;
    if (this.isClosed) return;
    this.isClosed = true;
    const lost = this.unanswered.flatMap(({ call, bytes }) => (call ? { call, bytes } : []));
    const unanswered = lost.map(({ call }) => call.call);
    process.record({
      kind: 'appDisconnected',
      connection: endpoint.connection,
      reason,
      unanswered,
    });
    process.onDisconnected(this, lost);
    process.whenRunning(endpoint.close.bind(endpoint, 'fin'));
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
