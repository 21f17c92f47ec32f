import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { KeyValueStore } from '../../src/server/key-value-store';
import { type RespOptions, RespServer } from '../../src/server/resp/resp-server';

const HOST = '127.0.0.1';

/** Has a server on the loopback for as long as the work takes. */
export async function withServer(
  store: KeyValueStore,
  work: (port: number, server: RespServer) => Promise<void>,
  options: RespOptions = {},
): Promise<void> {
  const server = new RespServer(store, options);
  const { port } = await server.listen(0, HOST);
  try {
    await work(port, server);
  } finally {
    await server.close();
  }
}

/** Has a server that gives these answers, whatever it is asked, and then hangs up. */
export async function withAnswers(
  answers: readonly string[],
  work: (port: number) => Promise<void>,
): Promise<void> {
  const server = createServer((socket) => {
    const left = [...answers];
    socket.on('data', () => {
      const answer = left.shift();
      if (answer === undefined) socket.destroy();
      else socket.write(answer);
    });
  });
  server.listen(0, HOST);
  await once(server, 'listening');
  try {
    await work((server.address() as AddressInfo).port);
  } finally {
    server.close();
    await once(server, 'close');
  }
}

/** A client that has arrived. */
export async function arrive(port: number): Promise<Socket> {
  const socket = connect(port, HOST);
  await once(socket, 'connect');
  return socket;
}

/** All that a server sends until it ends the connection, with a character for each byte. */
export async function untilEnd(socket: Socket): Promise<string> {
  return (await buffer(socket)).toString('latin1');
}

/** What the server says to these bytes, and then to the end of what the client has to say. */
export async function exchange(port: number, request: string | Buffer): Promise<string> {
  const socket = await arrive(port);
  socket.end(request);
  return untilEnd(socket);
}

/** A request as clients send it. */
export function request(...words: readonly (string | Buffer)[]): Buffer {
  const parts = words.flatMap((word) => {
    const bytes = Buffer.from(word);
    return [Buffer.from(`$${bytes.length}\r\n`), bytes, Buffer.from('\r\n')];
  });
  return Buffer.concat([Buffer.from(`*${words.length}\r\n`), ...parts]);
}
