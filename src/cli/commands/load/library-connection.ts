/** Runs the load generator through the client library. */

import { type Client, ClientError, connect } from '../../../api/client';
import { addressOf } from '../../../host/base/contact';
import type { Connector, LoadOperation } from '../../../server/client/load-connection';
import { ConnectionError } from '../../../server/client/resp-client';

export const connectLibrary: Connector = async (server, { password, ca } = {}) => {
  const options = { password, tls: ca && { ca } };
  const client = await connect(addressOf(server), options).catch((error: unknown) => {
    throw error instanceof ClientError ? new ConnectionError('load', error.message) : error;
  });
  const connection = {
    isConnected: true,
    send: async (operation: LoadOperation, key: string, value: string) => {
      try {
        return (await execute(client, operation, key, value)) ? 'ok' : 'missing';
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        // Reconnecting ends the run if the cluster is down, instead of timing out every operation.
        if (error.code === 'TIMEOUT') connection.isConnected = false;
        return { error: `${error.code} ${error.message}` };
      }
    },
    close: () => {
      client.close();
    },
  };
  return connection;
};

/** Returns false if a read or delete finds no such key. */
async function execute(
  client: Client,
  operation: LoadOperation,
  key: string,
  value: string,
): Promise<boolean> {
  if (operation === 'read') return (await client.getBytes(key)) !== undefined;
  if (operation === 'delete') return client.delete(key);
  await client.put(key, value);
  return true;
}
