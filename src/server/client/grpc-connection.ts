/** Connects the load generator to a node's gRPC port. */

import { randomBytes } from 'node:crypto';
import { isIPv6 } from 'node:net';
import {
  Client,
  connectivityState,
  credentials,
  Metadata,
  type MethodDefinition,
  type ServiceError,
  status,
} from '@grpc/grpc-js';
import { addressOf, type Contact } from '../../host/base/contact';
import { loadDefinitions } from '../grpc/messages';
import type { Connector, LoadConnection, LoadOperation, LoadOutcome } from './load-connection';
import { type ClientCredentials, ConnectionError, REPLY_TIMEOUT_MS } from './resp-client';

interface Response {
  readonly exists?: boolean;
  readonly existed?: boolean;
}

type Method = MethodDefinition<object, Response>;
type Methods = Readonly<Record<'Get' | 'Put' | 'Delete', Method>>;

const METHOD_NAMES = { read: 'Get', write: 'Put', delete: 'Delete' } as const;

/** The prefix, timestamp and suffix that grpc-js adds to the cause of a connection error. */
const ERROR_DECORATION = /^.*Last error: (Error: )?| \(\d{4}-[\d:.T-]+Z\)|\. Resolution note.*$/g;

export function grpcConnector(protoFile: string): Connector {
  const services = loadDefinitions([protoFile]);
  const methods = services['ringsim.KVStore'] as unknown as Methods;
  const internal = services['ringsim.NodeInternal'] as unknown as { readonly Heartbeat: Method };
  return async (server, access = {}) => {
    const connection = new GrpcConnection(server, access, methods);
    const result = await connection.call(internal.Heartbeat, {});
    if (!(result instanceof Error)) return connection;
    const cause = result.details.replace(ERROR_DECORATION, '');
    const problem = connection.isConnected
      ? cause
      : `cannot connect (${cause}); check that this is the node's --grpc-port and that both sides use the same TLS settings`;
    connection.close();
    throw new ConnectionError(addressOf(server), problem);
  };
}

class GrpcConnection implements LoadConnection {
  private readonly client: Client;
  private readonly metadata = new Metadata();
  /** Independent of the seed, so that a repeated run is not mistaken for a series of retries. */
  private readonly clientId = String(randomBytes(8).readBigUInt64LE());
  private requests = 0;

  constructor(
    { host, port }: Contact,
    { password, ca }: ClientCredentials,
    private readonly methods: Methods,
  ) {
    this.client = new Client(
      `dns:${isIPv6(host) ? `[${host}]` : host}:${port}`,
      ca === undefined ? credentials.createInsecure() : credentials.createSsl(ca),
      {
        // By default, all clients of one address would share a connection.
        'grpc.use_local_subchannel_pool': 1,
        // Contact only the named node, like the RESP client.
        'grpc.enable_http_proxy': 0,
        'grpc.service_config_disable_resolution': 1,
        'grpc.enable_retries': 0,
        'grpc.enable_channelz': 0,
      },
    );
    if (password !== undefined)
      this.metadata.set('authorization-bin', Buffer.from(`Bearer ${password}`));
  }

  get isConnected(): boolean {
    return this.client.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  async send(operation: LoadOperation, key: string, value: string): Promise<LoadOutcome> {
    const request = { key, value, client_id: this.clientId, request_id: ++this.requests };
    const result = await this.call(this.methods[METHOD_NAMES[operation]], request);
    if (result instanceof Error) return { error: `${status[result.code]} ${result.details}` };
    return (result.exists ?? result.existed) === false ? 'missing' : 'ok';
  }

  call(method: Method, request: object): Promise<Response | ServiceError> {
    const { path, requestSerialize: encode, responseDeserialize: decode } = method;
    const options = { deadline: Date.now() + REPLY_TIMEOUT_MS };
    return new Promise((resolve) => {
      const done = (error: ServiceError | null, response?: Response) => {
        resolve(error ?? response!);
      };
      this.client.makeUnaryRequest(path, encode, decode, request, this.metadata, options, done);
    });
  }

  close(): void {
    this.client.close();
  }
}
