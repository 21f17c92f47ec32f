/**
 * Finds the commands that ioredis will never settle. Once it has reconnected, it has resent or
 * rejected every command that it still knows of, so no guess at a timeout is needed.
 */

import type { Services } from '../../services';
import { originOfCommand } from './command-sites';
import { host } from '../current-realm';
import { callHost } from '../execution';

interface Client {
  readonly status: string;
  readonly stream: unknown;
  readonly options?: { readonly commandTimeout?: unknown };
  on(event: 'ready', listener: () => void): void;
}

type Command = { readonly name: string } & Record<'resolve' | 'reject', (v: unknown) => unknown>;

/** For each client, its unsettled commands and the sockets that they were last written to. */
const clients = new WeakMap<Client, Map<Command, unknown>>();

export function commandSent(client: Client, command: Command): void {
  // A client that is not ready queues the program's commands, and writes only its handshake.
  if (client.status !== 'ready' || typeof client.options?.commandTimeout === 'number') return;
  const unsettled = clients.get(client) ?? watch(client);
  unsettled.set(command, client.stream);
  for (const method of ['resolve', 'reject'] as const) {
    const settle = command[method];
    command[method] = (value) => {
      unsettled.delete(command);
      return settle.call(command, value);
    };
  }
}

function watch(client: Client): Map<Command, unknown> {
  const unsettled = new Map<Command, unknown>();
  clients.set(client, unsettled);
  client.on('ready', () => {
    for (const [command, stream] of unsettled) {
      if (stream === client.stream) continue;
      unsettled.delete(command);
      const { site } = originOfCommand(command);
      callHost(() => {
        (host.services as Services).dropped(command.name.toUpperCase(), site);
      });
    }
  });
  return unsettled;
}
