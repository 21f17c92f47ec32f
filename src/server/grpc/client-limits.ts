/** Authenticates gRPC calls before their requests are read, and limits their number and duration. */

import type { Socket } from 'node:net';
import {
  ServerInterceptingCall,
  type ServerInterceptingCallInterface,
  type ServerInterceptor,
  status,
} from '@grpc/grpc-js';
import { ConnectionQuota } from '../../node/cluster/client-service/connection-queue';
import type { Authenticator } from './authentication';
import { CallError } from './status';

/** Each open call can hold a request and a response of the maximum size. */
const CALLS_MAX = 1_024;
/** Health checks need no password, so they have a separate limit and cannot displace other calls. */
const HEALTH_CALLS_MAX = 128;
/** How long a client may take to authenticate, or to finish a unary call. */
const TIMEOUT_MS = 60_000;
const HEALTH_PATH = '/grpc.health.v1.Health/';

type Call = ServerInterceptingCallInterface;

interface Connection {
  readonly socket: Socket;
  readonly quota: ConnectionQuota;
  /** Closes the connection unless it makes a call with valid credentials first. */
  readonly authTimer: NodeJS.Timeout | undefined;
}

export class ClientLimits {
  /** The open connections, by remote address and port. */
  private readonly connections = new Map<string, Connection>();
  private readonly calls = new Set<Call>();
  private readonly healthCalls = new Set<Call>();
  /** The open calls that last until one side ends them: health watches and reflection. */
  private readonly streams = new Set<Call>();

  constructor(private readonly authenticator: Authenticator) {}

  add(socket: Socket): void {
    const peer = `${socket.remoteAddress!}:${socket.remotePort!}`;
    const authTimer = this.authenticator.hasPassword
      ? setTimeout(() => socket.destroy(), TIMEOUT_MS)
      : undefined;
    this.connections.set(peer, { socket, authTimer, quota: new ConnectionQuota() });
    socket.on('error', () => socket.destroy());
    socket.once('close', () => {
      clearTimeout(authTimer);
      if (this.connections.get(peer)?.socket === socket) this.connections.delete(peer);
    });
  }

  readonly quotaOf = (peer: string) => this.connections.get(peer)?.quota;

  readonly intercept: ServerInterceptor = ({ path, responseStream: isStream }, call) => {
    const isHealth = path.startsWith(HEALTH_PATH);
    const [open, limit] = isHealth ? [this.healthCalls, HEALTH_CALLS_MAX] : [this.calls, CALLS_MAX];
    const connection = this.connections.get(call.getPeer());
    let timer: NodeJS.Timeout | undefined;
    return new ServerInterceptingCall(call, {
      start: (listen) => {
        listen({
          onReceiveMetadata: (metadata, proceed) => {
            const denial = this.authenticator.check(path, metadata);
            if (denial === undefined) clearTimeout(connection?.authTimer);
            if (denial !== undefined && !isHealth) call.sendStatus(denial);
            else if (open.size >= limit) call.sendStatus(tooManyCalls(limit));
            else {
              open.add(call);
              if (isStream) this.streams.add(call);
              else timer = setTimeout(() => connection?.socket.destroy(), TIMEOUT_MS);
              proceed(metadata);
            }
          },
          onReceiveHalfClose: (proceed) => {
            // A health call holds no significant memory once its request has been read.
            this.healthCalls.delete(call);
            proceed();
          },
          // The library calls this whenever a call ends, even successfully.
          onCancel: () => {
            clearTimeout(timer);
            open.delete(call);
            this.streams.delete(call);
          },
        });
      },
    });
  };

  /** Ends the streaming calls, which would otherwise keep their connections open. */
  endStreams(): void {
    for (const call of this.streams)
      call.sendStatus(new CallError(status.UNAVAILABLE, 'the node is stopping'));
  }

  disconnect(): void {
    for (const { socket } of this.connections.values()) socket.destroy();
  }
}

function tooManyCalls(limit: number): CallError {
  return new CallError(
    status.RESOURCE_EXHAUSTED,
    `the node already has ${limit} calls in progress; retry later or use another node`,
  );
}
