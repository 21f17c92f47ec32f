/** Connections that send requests without waiting for earlier ones, and never retry. */

import { Client, credentials } from '@grpc/grpc-js';
import { RespClient } from '../../../src/server/client/resp-client';
import { HOST, type System } from '../systems';
import { DEADLINE_MS } from './plan';

export interface Connection {
  /** Writes the value, or reads the key if there is none. Resolves to whether that succeeded. */
  send(key: string, value?: string): Promise<boolean>;
  close(): void;
}

export async function connect({ protocol }: System, port: number): Promise<Connection> {
  if (protocol === 'etcd') return connectEtcd(port);
  const client = await RespClient.connect({ host: HOST, port }, {}, false);
  return {
    send: (key, value) =>
      client.send(...(value === undefined ? ['GET', key] : ['SET', key, value])).then(
        ({ isError }) => !isError,
        () => false,
      ),
    close: client.close.bind(client),
  };
}

/** Uses etcd's own gRPC interface, with a deadline, so that etcd can drop a late request. */
function connectEtcd(port: number): Connection {
  const client = new Client(`${HOST}:${port}`, credentials.createInsecure(), {
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_http_proxy': 0,
    'grpc.enable_retries': 0,
    'grpc.enable_channelz': 0,
  });
  return {
    send: (key, value) =>
      new Promise((resolve) => {
        client.makeUnaryRequest(
          `/etcdserverpb.KV/${value === undefined ? 'Range' : 'Put'}`,
          encodeFields,
          (reply) => reply,
          value === undefined ? [key] : [key, value],
          { deadline: Date.now() + DEADLINE_MS },
          (error) => {
            resolve(error === null);
          },
        );
      }),
    close: client.close.bind(client),
  };
}

/** Encodes a protobuf message whose fields, numbered from 1, are ASCII strings below 128 bytes. */
function encodeFields(fields: readonly string[]): Buffer {
  const encoded = fields.map((text, i) => String.fromCharCode(8 * (i + 1) + 2, text.length) + text);
  return Buffer.from(encoded.join(''), 'latin1');
}
