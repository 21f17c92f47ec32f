/**
 * A node's TCP listener, with optional TLS. Peers and clients share one port: a connection that
 * starts with the magic bytes is a peer, and any other is a client.
 */

import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { Server as TlsServer } from 'node:tls';
import { InputError } from '../../common/input-error';
import { type Certificates, type Contact, createTlsServer, perRenewal } from './tls';
import { MAGIC_BYTES } from './handshake';
import { PendingConnections } from './pending-connections';

/** Time limit for a new connection to be authenticated as a peer or accepted as a client. */
const PENDING_TIMEOUT_MS = 60_000;
/** Idle time before TCP keep-alive probes start. */
const KEEP_ALIVE_MS = 60_000;

export const TCP_OPTIONS = { noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS };

export interface NodeListenerOptions {
  readonly certificates: Certificates | undefined;
  /** Without a password, a connection may stay silent indefinitely, as the ones in a pool do. */
  readonly hasPassword: boolean;
  /** Maximum number of connections that are not yet identified as a peer or a client. */
  readonly pendingMax: number;
  /**
   * Receives a peer connection after its magic bytes. Must call `onAccepted` once the peer is
   * authenticated.
   */
  readonly onPeer: (socket: Socket, onAccepted: () => void) => void;
  /** Receives a client connection. Must call `onAccepted` when it starts serving the client. */
  readonly onClient: (socket: Socket, onAccepted: () => void) => void;
}

export class NodeListener {
  private readonly pending: PendingConnections;
  private readonly tls: (() => TlsServer) | undefined;
  /**
   * The TCP server. It allows half-open connections, so that a client that has finished sending
   * still gets its replies.
   */
  private readonly server: Server = createServer(
    { ...TCP_OPTIONS, allowHalfOpen: true },
    (socket) => {
      socket.on('error', () => socket.destroy());
      this.pending.add(socket);
      if (this.options.hasPassword) this.pending.startTimeout(socket);
      if (this.tls === undefined) this.detectProtocol(socket);
      else this.tls().emit('connection', socket);
    },
  );

  constructor(private readonly options: NodeListenerOptions) {
    const { certificates, pendingMax } = options;
    this.pending = new PendingConnections(pendingMax, PENDING_TIMEOUT_MS);
    this.tls =
      certificates &&
      perRenewal(certificates, () =>
        createTlsServer(certificates, (socket) => {
          socket.on('error', () => socket.destroy());
          this.detectProtocol(socket);
        }),
      );
  }

  /**
   * Starts listening on the given address.
   * @throws InputError if the address is unavailable
   */
  open(address: Contact): Promise<void> {
    return listen(this.server, address, '--port');
  }

  /** Stops accepting connections, and resolves once all existing ones have closed. */
  async close(): Promise<void> {
    const closed = once(this.server, 'close');
    this.server.close();
    this.pending.close();
    await closed;
  }

  /**
   * Reads enough bytes to tell whether the connection starts with the peer protocol's magic bytes.
   * TCP may split them across chunks.
   */
  private detectProtocol(socket: Socket, received: Buffer = Buffer.alloc(0)): void {
    const close = () => socket.destroy();
    socket.once('end', close);
    socket.once('readable', () => {
      socket.off('end', close);
      this.pending.startTimeout(socket);
      const chunk = socket.read() as Buffer | null;
      const prefix = chunk === null ? received : Buffer.concat([received, chunk]);
      const isNode = prefix
        .subarray(0, MAGIC_BYTES.length)
        .equals(MAGIC_BYTES.subarray(0, prefix.length));
      if (isNode && prefix.length < MAGIC_BYTES.length) {
        this.detectProtocol(socket, prefix);
        return;
      }
      socket.unshift(isNode ? prefix.subarray(MAGIC_BYTES.length) : prefix);
      const { onPeer, onClient } = this.options;
      (isNode ? onPeer : onClient)(socket, () => {
        this.pending.release(socket);
      });
    });
  }
}

/**
 * Starts a TCP server.
 * @param flag the flag that selects the port, for the error message
 * @throws InputError if the address is unavailable
 */
export async function listen(server: Server, { host, port }: Contact, flag: string): Promise<void> {
  server.listen(port, host);
  try {
    await once(server, 'listening');
    // A later error means that one connection could not be accepted, and its client will retry.
    server.on('error', () => undefined);
  } catch (error) {
    const isTaken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
    const problem = isTaken
      ? `address already in use; choose another ${flag}`
      : (error as Error).message;
    throw new InputError(`${host}:${port}`, problem);
  }
}
