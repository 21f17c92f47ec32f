/**
 * A node's TCP listener, with optional TLS. Peers and clients share one port: a connection that
 * starts with the magic bytes is a peer, and any other is a client.
 */

import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { Server as TlsServer } from 'node:tls';
import { InputError } from '../scenario/input-error';
import { type Certificates, type Contact, tlsServer } from './certificates';
import { NODE_MARK } from './peer-greeting';
import { Strangers } from './strangers';

/** Time limit for a new connection to be authenticated as a peer or accepted as a client. */
const PATIENCE_MS = 60_000;
/** Idle time before TCP keep-alive probes start. */
const KEEP_ALIVE_MS = 60_000;

export interface DoorOptions {
  readonly certificates: Certificates | undefined;
  /** Maximum number of connections that are not yet identified as a peer or a client. */
  readonly strangersMax: number;
  /**
   * Receives a peer connection after its magic bytes. Must call `onAccepted` once the peer is
   * authenticated.
   */
  readonly toNodes: (socket: Socket, onKnown: () => void) => void;
  /** Receives a client connection. Must call `onAccepted` when it starts serving the client. */
  readonly toClients: (socket: Socket, onKnown: () => void) => void;
}

export class Door {
  private readonly strangers: Strangers;
  private readonly tls: TlsServer | undefined;
  /**
   * Allows half-open connections, so that a client that has finished sending still gets its
   * replies.
   */
  private readonly listener: Server = createServer(
    {
      allowHalfOpen: true,
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: KEEP_ALIVE_MS,
    },
    (socket) => {
      socket.on('error', () => socket.destroy());
      this.strangers.add(socket);
      if (this.tls === undefined) this.hear(socket);
      else this.tls.emit('connection', socket);
    },
  );

  constructor(private readonly options: DoorOptions) {
    const { certificates, strangersMax } = options;
    this.strangers = new Strangers(strangersMax, PATIENCE_MS);
    this.tls =
      certificates &&
      tlsServer(certificates, (socket) => {
        socket.on('error', () => socket.destroy());
        this.hear(socket);
      });
  }

  /** @throws InputError if the address is unavailable */
  async open({ host, port }: Contact): Promise<void> {
    this.listener.listen(port, host);
    try {
      await once(this.listener, 'listening');
    } catch (error) {
      const isTaken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
      const problem = isTaken
        ? 'address already in use; choose another --port'
        : (error as Error).message;
      throw new InputError(`${host}:${port}`, problem);
    }
  }

  /** Stops accepting connections, and resolves once all existing ones have closed. */
  async close(): Promise<void> {
    const closed = once(this.listener, 'close');
    this.listener.close();
    this.strangers.close();
    await closed;
  }

  /** Reads until the first bytes either are the magic bytes or differ from them; TCP may split them anywhere. */
  private hear(socket: Socket, received: Buffer = Buffer.alloc(0)): void {
    const close = () => socket.destroy();
    socket.once('end', close);
    socket.once('readable', () => {
      socket.off('end', close);
      const chunk = socket.read() as Buffer | null;
      const begin = chunk === null ? received : Buffer.concat([received, chunk]);
      const isNode = begin
        .subarray(0, NODE_MARK.length)
        .equals(NODE_MARK.subarray(0, begin.length));
      if (isNode && begin.length < NODE_MARK.length) {
        this.hear(socket, begin);
        return;
      }
      socket.unshift(isNode ? begin.subarray(NODE_MARK.length) : begin);
      const { toNodes, toClients } = this.options;
      (isNode ? toNodes : toClients)(socket, () => {
        this.strangers.known(socket);
      });
    });
  }
}
