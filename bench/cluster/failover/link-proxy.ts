/** A loopback proxy in front of one node, which delays or holds what its peers send to it. */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { HOST } from '../systems';

export interface LinkProxy {
  readonly port: number;
  close(): void;
}

/**
 * A node sends its messages on its own connection to the recipient's advertised address, and names
 * itself in the handshake.
 * @param delayMsFrom the current delay for a sender, by its number. Infinity cuts the link for good.
 */
export async function startProxy(
  target: number,
  delayMsFrom: (sender: number) => number,
): Promise<LinkProxy> {
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (peer) => {
    const node = connect({ host: HOST, port: target, noDelay: true });
    for (const socket of [peer, node]) {
      sockets.add(socket);
      socket.on('error', () => undefined);
      socket.on('close', () => {
        sockets.delete(socket);
        peer.destroy();
        node.destroy();
      });
    }
    node.pipe(peer);
    let sender: string | undefined;
    peer.on('data', (chunk) => {
      sender ??= /node(\d+)/.exec(chunk.toString('latin1'))?.[1];
      const ms = sender === undefined ? 0 : delayMsFrom(Number(sender));
      if (ms === 0) node.write(chunk);
      else if (ms < Infinity) setTimeout(() => node.write(chunk), ms);
    });
  });
  await once(server.listen(0, HOST), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
