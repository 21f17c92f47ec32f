/** A Redis client that fails over as the simulator's plain client does, and never retries a request. */

import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { RespClient } from '../../../src/server/client/resp-client';
import { HOST } from '../systems';
import { TIMEOUT_MS } from './plan';

/** How long the client avoids a node that has failed. */
const SKIP_MS = 10 * TIMEOUT_MS;

interface Contact {
  readonly port: number;
  skippedUntil: number;
  connecting?: Promise<RespClient> | undefined;
  connection?: RespClient | undefined;
}

export class RedisClient {
  /** In the order of preference. */
  private readonly contacts: readonly Contact[];

  constructor(ports: readonly number[], first: number) {
    const others = ports.toSpliced(first, 1);
    if (randomInt(2) === 0) others.reverse();
    this.contacts = [ports[first]!, ...others].map((port) => ({ port, skippedUntil: 0 }));
  }

  /** Writes the value, or reads the key if there is none. Resolves to whether that succeeded. */
  async send(key: string, value?: string): Promise<boolean> {
    const contact = this.choose();
    const command = value === undefined ? ['GET', key] : ['SET', key, value];
    const isOk = await Promise.race([
      execute(contact, command).catch(() => false),
      sleep(TIMEOUT_MS, false),
    ]);
    if (!isOk) contact.skippedUntil = performance.now() + SKIP_MS;
    return isOk;
  }

  close(): void {
    for (const { connection } of this.contacts) connection?.close();
  }

  private choose(): Contact {
    const now = performance.now();
    for (const contact of this.contacts) {
      if (contact.connection?.isConnected !== false) continue;
      contact.connecting = contact.connection = undefined;
      contact.skippedUntil = now + SKIP_MS;
    }
    return this.contacts.find(({ skippedUntil }) => skippedUntil <= now) ?? this.contacts[0]!;
  }
}

async function execute(contact: Contact, command: readonly string[]): Promise<boolean> {
  contact.connecting ??= RespClient.connect({ host: HOST, port: contact.port }, {}, false);
  try {
    contact.connection = await contact.connecting;
  } catch (error) {
    contact.connecting = undefined;
    throw error;
  }
  return !(await contact.connection.send(...command)).isError;
}
