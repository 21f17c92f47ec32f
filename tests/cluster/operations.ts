/** The clients' Redis commands and library calls, and their meaning for the linearizability checker. */

import type { Client } from '../../src/api/client';
import type { StoreInput, StoreOutput } from '../../src/analysis/linearizability/models/store';

export interface Operation {
  readonly args: readonly string[];
  readonly input: StoreInput;
  /** @param reply the text of a successful reply, or null for a null reply */
  readonly outputOf: (reply: string | null) => StoreOutput;
}

/**
 * @param serial a number that no other operation has
 * @param seen a recent value of the key
 */
type OperationFactory = (key: string, serial: number, seen: string) => Operation;

/** Every second write has this TTL, which outlasts any trial. */
export const TTL_SECONDS = 30 * 86_400;
const TTL = ['EX', String(TTL_SECONDS)];

/** Values are integers that lie far apart, so that a sum identifies the write that it started from. */
const valueOf = (serial: number) => `${serial}000000`;
const set = (key: string, serial: number) => [
  ...['SET', key, valueOf(serial)],
  ...(serial % 2 === 0 ? TTL : []),
];
const read = (...args: string[]): Operation => ({
  args,
  input: { type: 'read' },
  outputOf: (reply) => reply,
});

export const OPERATIONS = {
  read: (key) => read('GET', key),
  /** A read that also rewrites the record. */
  readAndExpire: (key) => read('GETEX', key, ...TTL),
  put: (key, serial) => ({
    args: set(key, serial),
    input: { type: 'put', value: valueOf(serial) },
    outputOf: () => true,
  }),
  delete: (key) => ({
    args: ['DEL', key],
    input: { type: 'delete' },
    outputOf: (reply) => reply === '1',
  }),
  setIfAbsent: (key, serial) => ({
    args: [...set(key, serial), 'NX'],
    input: { type: 'setIfAbsent', value: valueOf(serial) },
    outputOf: (reply) => reply !== null,
  }),
  compareAndSet: (key, serial, expected) => ({
    args: [...set(key, serial), 'IFEQ', expected, 'GET'],
    input: { type: 'compareAndSet', expected, value: valueOf(serial) },
    outputOf: (reply) => (reply === null ? null : reply === expected),
  }),
  increment: (key, serial) => {
    // Different amounts tell the checker which increments with an unknown outcome took effect.
    const value = String(1 + (serial % 9_973));
    return {
      args: ['INCRBY', key, value],
      input: { type: 'increment', value },
      outputOf: (reply) => reply,
    };
  },
} satisfies Record<string, OperationFactory>;

export type Kind = keyof typeof OPERATIONS;

/** Sampled uniformly, so repeats act as weights. */
export const KINDS: readonly Kind[] = [
  ...(['read', 'read', 'read', 'read', 'readAndExpire', 'put', 'put', 'put', 'delete'] as const),
  ...(['setIfAbsent', 'compareAndSet', 'compareAndSet', 'increment', 'increment'] as const),
];

/** The library's equivalents of some of the operations. Each resolves with its output. */
export const LIBRARY_CALLS = {
  read: async (client, key) => (await client.get(key)) ?? null,
  put: (client, key, value) => client.put(key, value).then(() => true),
  delete: (client, key) => client.delete(key),
  setIfAbsent: (client, key, value) => client.compareAndSet(key, undefined, value),
  increment: async (client, key, value) => String(await client.increment(key, BigInt(value))),
} satisfies Partial<
  Record<Kind, (client: Client, key: string, value: string) => Promise<StoreOutput>>
>;

export type LibraryKind = keyof typeof LIBRARY_CALLS;
export const LIBRARY_KINDS = KINDS.filter((kind): kind is LibraryKind => kind in LIBRARY_CALLS);
