/** Dispatch by message kind. A table that lacks a handler for one of its kinds does not compile. */

import type { Address } from './address';
import type { Message } from './message';

export type Handlers<Receiver, M extends Message> = {
  readonly [K in M['kind']]: (
    receiver: Receiver,
    from: Address,
    message: Extract<M, { kind: K }>,
  ) => void;
};

/** Calls a message's handler. Returns false if the table does not cover the message's kind. */
export type Dispatch<Receiver> = (receiver: Receiver, from: Address, message: Message) => boolean;

export function dispatchTable<Receiver, M extends Message>(
  handlers: Handlers<Receiver, M>,
): Dispatch<Receiver> {
  type Handler = (receiver: Receiver, from: Address, message: Message) => void;
  const byKind = new Map(Object.entries(handlers as unknown as Record<string, Handler>));
  return (receiver, from, message) => {
    const handler = byKind.get(message.kind);
    handler?.(receiver, from, message);
    return handler !== undefined;
  };
}
