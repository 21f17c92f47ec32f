/** The interface between the load generator and a client protocol, and its RESP implementation. */

import type { Contact } from '../../host/base/contact';
import { type ClientCredentials, RespClient } from './resp-client';

export type LoadOperation = 'read' | 'write' | 'delete';

/** `missing` means that a read or delete found no such key. */
export type LoadOutcome = 'ok' | 'missing' | { readonly error: string };

/** One client's connection. */
export interface LoadConnection {
  readonly isConnected: boolean;
  /** Executes an operation. Rejects with ConnectionError if the connection is lost. */
  send(operation: LoadOperation, key: string, value: string): Promise<LoadOutcome>;
  close(): void;
}

/** Opens a connection. Rejects with ConnectionError if that fails. */
export type Connector = (
  server: Contact,
  credentials?: ClientCredentials,
) => Promise<LoadConnection>;

export const connectResp: Connector = async (server, credentials) => {
  const client = await RespClient.connect(server, credentials, false);
  return {
    get isConnected() {
      return client.isConnected;
    },
    send: async (operation, key, value) => {
      const { isError, bytes } = await (operation === 'write'
        ? client.send('SET', key, value)
        : client.send(operation === 'read' ? 'GET' : 'DEL', key));
      if (isError) return { error: String(bytes) };
      const isMissing = operation === 'delete' ? String(bytes) === '0' : bytes === undefined;
      return isMissing ? 'missing' : 'ok';
    },
    close: () => {
      client.close();
    },
  };
};
