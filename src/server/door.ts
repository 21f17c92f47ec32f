/**
 * The one port of a node. Other nodes and clients come in there, over TLS where there are certificates: what begins with
 * the mark of a node is one.
 */

import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { Server as TlsServer } from 'node:tls';
import { InputError } from '../scenario/input-error';
import { type Certificates, type Contact, tlsServer } from './certificates';
import { NODE_MARK } from './peer-greeting';
import { Strangers } from './strangers';

/** Whoever connects says within that time who it is. */
const PATIENCE_MS = 60_000;
/** Who is gone without a word is noticed after some such times. */
const KEEP_ALIVE_MS = 60_000;

export interface DoorOptions {
  readonly certificates: Certificates | undefined;
  /** Connections at a time that have not said yet who they are. */
  readonly strangersMax: number;
  /** Takes a node, past its mark, and calls `onKnown` once that is certain. */
  readonly toNodes: (socket: Socket, onKnown: () => void) => void;
  /** Takes a client, and calls `onKnown` once it is served. */
  readonly toClients: (socket: Socket, onKnown: () => void) => void;
}

export class Door {
  private readonly strangers: Strangers;
  private readonly tls: TlsServer | undefined;
  /** Clients that have ended their side still get their answers. */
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

  /** @throws InputError where it cannot listen there */
  async open({ host, port }: Contact): Promise<void> {
    this.listener.listen(port, host);
    try {
      await once(this.listener, 'listening');
    } catch (error) {
      const isTaken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
      const problem = isTaken ? 'another program listens there' : (error as Error).message;
      throw new InputError(`${host}:${port}`, problem);
    }
  }

  /** Nobody comes in any more. Resolves once all who did are gone, too. */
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
