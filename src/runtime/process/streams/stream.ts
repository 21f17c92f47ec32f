/**
 * The modules `stream` and `stream/consumers`.
 *
 * Unlike in Node.js 20, `end` does not call its callback if the stream has failed but is not
 * destroyed.
 */

import type { Writable } from 'node:stream';
import { Buffer } from 'buffer';

type Functions = Record<string, (...args: unknown[]) => unknown>;

/** Web streams are slow to evaluate, and few programs use them. */
export const web = () => require('./web-streams') as typeof import('./web-streams');

export const stream = require('stream') as Record<string, object>;

Object.defineProperty(stream, 'name', { value: 'Stream' });
// Without this, a destroyed Duplex never calls the callbacks of its buffered writes.
const methodsOf = (type: string) => (stream[type] as { prototype: Functions }).prototype;
methodsOf('Duplex')['destroy'] = methodsOf('Writable')['destroy']!;
Reflect.set(methodsOf('Writable'), Symbol.asyncDispose, async function (this: Writable) {
  const { abortError } = require('../utilities/abort') as typeof import('../utilities/abort');
  if (!this.destroyed) this.destroy(this.writableFinished ? undefined : abortError());
  const error = await new Promise<Error | undefined>((resolve) =>
    (stream as Functions)['finished']!(this, resolve),
  );
  if (error && error.name !== 'AbortError') throw error;
});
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
