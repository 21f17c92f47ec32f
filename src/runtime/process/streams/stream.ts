/** The modules `stream` and `stream/consumers`. */

import { Buffer } from 'buffer';

type Functions = Record<string, (...args: unknown[]) => unknown>;

/** Web streams are slow to evaluate, and few programs use them. */
export const web = () => require('./web-streams') as typeof import('./web-streams');

export const stream = require('stream') as Record<string, object>;

Object.defineProperty(stream, 'name', { value: 'Stream' });
// The package has these functions, but not the code behind them.
for (const type of ['Readable', 'Writable', 'Duplex'] as const) {
  for (const name of ['fromWeb', 'toWeb']) {
    (stream[type] as Functions)[name] = (...args) =>
      (web().conversions[type] as Functions)[name]!(...args);
  }
}

async function buffer(source: AsyncIterable<Uint8Array | string>): Promise<Buffer> {
  const chunks = [];
  for await (const chunk of source) chunks.push(Buffer.from(chunk));
  return Buffer.concat(chunks);
}

const text = async (source: AsyncIterable<string>) =>
  new TextDecoder().decode(await buffer(source));

export const consumers = {
  buffer,
  text,
  arrayBuffer: async (source: AsyncIterable<string>) => new Uint8Array(await buffer(source)).buffer,
  bytes: async (source: AsyncIterable<string>) => new Uint8Array(await buffer(source)),
  json: async (source: AsyncIterable<string>) => JSON.parse(await text(source)) as unknown,
};
