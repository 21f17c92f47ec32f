/**
 * The only way into a cluster node. Every change to its state starts with a `NodeInput`, which is
 * plain data, and every effect is a call on its `ClusterHost`. A node that is given the same inputs
 * and host results therefore does the same things again.
 */

import { InFlightMap } from '../../host/base/in-flight-map';
import type { Address } from '../../host/base/address';
import type { DiskResult, DiskToken, TimerKind } from '../../host/host';
import type { Message } from '../../host/base/message';
import type { CommandArgument, CommandName, CommandReply } from './commands';
import type { Greeting, GreetingReply } from './greeting';
import type { StoredIdentity } from './identity';
import type { Contact } from '../../host/base/contact';
import type { NodeQueries } from './queries';
import type { Cancel } from '../../hash-table/requests/command';

export type NodeInput =
  /** The first input. `stored` is undefined if the data directory is empty. */
  | { readonly kind: 'start'; readonly stored: StoredIdentity | undefined }
  /** A peer's handshake request. The node replies at once, with undefined if it is not ready. */
  | { readonly kind: 'greeting'; readonly id: number; readonly greeting: Greeting }
  | { readonly kind: 'greetingReply'; readonly contact: Contact; readonly reply: GreetingReply }
  /** A connection failed or closed. If the peer rejected the handshake, `rejection` is the reason. */
  | {
      readonly kind: 'disconnected';
      readonly contact: Contact;
      readonly rejection: string | undefined;
    }
  /** The IP addresses of a name in `--join`; empty if the lookup failed. */
  | { readonly kind: 'resolved'; readonly name: string; readonly addresses: readonly string[] }
  | {
      readonly kind: 'message';
      readonly from: Address;
      readonly session: number;
      readonly message: Message;
    }
  | { readonly kind: 'ownMessage'; readonly message: Message }
  | {
      readonly kind: 'timer';
      readonly timer: TimerKind;
      readonly data: number;
      /** How long inputs currently wait for the CPU; 0 by default. */
      readonly lagTicks?: number;
    }
  | { readonly kind: 'disk'; readonly token: DiskToken; readonly result: DiskResult }
  /** The identity from the `count`th call of `save`, or a later one, is durable. */
  | { readonly kind: 'saved'; readonly count: number }
  /** An attempt to save the identity failed. The host tries again. */
  | { readonly kind: 'saveFailed'; readonly reason: string; readonly isFull?: boolean }
  /** A request from a client or an operator. Only an active node accepts commands. */
  | {
      readonly kind: 'command';
      readonly id: number;
      readonly name: CommandName;
      readonly argument: CommandArgument<CommandName>;
    };

export interface NodeBoundary {
  /** Handles one input. It must not be called again before it has returned. */
  handle(input: NodeInput): void;
  /** Undefined until the node has passed its startup checks. */
  readonly queries: NodeQueries | undefined;
}

/** Turns requests into numbered inputs, and passes each reply to the callback of its request. */
export class NodeRequests {
  private readonly callbacks = new InFlightMap<number, (reply: never) => void>();
  private lastId = 0;

  constructor(private readonly deliver: (input: NodeInput) => void) {}

  execute<N extends CommandName>(
    name: N,
    argument: CommandArgument<N>,
    done: (reply: CommandReply<N>) => void,
  ): Cancel {
    const id = this.add(done);
    this.deliver({ kind: 'command', id, name, argument });
    return () => {
      this.execute('cancel', id, () => undefined);
    };
  }

  greet(greeting: Greeting, done: (reply: GreetingReply | undefined) => void): void {
    this.deliver({ kind: 'greeting', id: this.add(done), greeting });
  }

  onReply(id: number, reply: unknown): void {
    const done = this.callbacks.get(id)!;
    this.callbacks.delete(id);
    done(reply as never);
  }

  private add(done: (reply: never) => void): number {
    this.callbacks.set(++this.lastId, done);
    return this.lastId;
  }
}
