import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { KeyValueStore } from '../../src/node/redis/key-value-store';
import { type RespOptions, RespServer } from '../../src/server/resp/resp-server';

const HOST = '127.0.0.1';

/** Runs `work` against a RESP server on the loopback interface, then closes the server. */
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

/** Runs `work` against a stub server that sends the given replies in order and then disconnects. */
export async function withStubServer(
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

/** Opens a connection and waits until it is established. */
export async function openConnection(port: number): Promise<Socket> {
  const socket = connect(port, HOST);
  await once(socket, 'connect');
  return socket;
}

/** Reads until the server closes the connection, and decodes the bytes as Latin-1. */
export async function readUntilClose(socket: Socket): Promise<string> {
  return (await buffer(socket)).toString('latin1');
}

/** Sends a request, half-closes the connection and returns everything the server sends. */
export async function exchange(port: number, request: string | Buffer): Promise<string> {
  const socket = await openConnection(port);
  socket.end(request);
  return readUntilClose(socket);
}

/** Encodes a command as a RESP array of bulk strings. */
export function request(...words: readonly (string | Buffer)[]): Buffer {
  const parts = words.flatMap((word) => {
    const bytes = Buffer.from(word);
    return [Buffer.from(`$${bytes.length}\r\n`), bytes, Buffer.from('\r\n')];
  });
  return Buffer.concat([Buffer.from(`*${words.length}\r\n`), ...parts]);
}

/** Throws unless the text is a sequence of complete RESP replies. */
export function splitReplies(text: string): string[] {
  const header = /(?:[+-][^\r\n]+|:-?\d+|_|[$*]-1|([$=*~%])(\d+))\r\n/y;
  const skipReply = () => {
    const at = header.lastIndex;
    const match = header.exec(text);
    if (match === null) throw new Error(`malformed reply: ${text.slice(at, at + 80)}`);
    const [, type, size = 0] = match;
    if (type === '$' || type === '=') header.lastIndex += Number(size) + 2;
    else for (let items = Number(size) * (type === '%' ? 2 : 1); items > 0; items--) skipReply();
  };
  const replies: string[] = [];
  while (header.lastIndex !== text.length) {
    const start = header.lastIndex;
    skipReply();
    replies.push(text.slice(start, header.lastIndex));
  }
  return replies;
}
