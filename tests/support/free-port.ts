/**
 * Ports for the servers of a test suite. A port is unbound until its server starts, and again while
 * the server restarts, so it must lie below 32768, where the kernel assigns none to other sockets.
 * Each suite owns one block of ports, which it locks by listening on the first.
 */

import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';

/** Above 10080, the highest port that `fetch` and browsers reject. */
const FIRST_PORT = 11_000;
const BLOCK_SIZE = 400;
const BLOCKS = 54;

let lock: Promise<Server> | undefined;
/** The next position in the block. Ports are reused only after the whole block has been used. */
let next = 1;

// `make test-cluster` runs without jest, and keeps its block until it exits.
if (typeof afterAll === 'function') afterAll(async () => (await lock)?.close());

/** Returns an unused local port. */
export function freePort(): Promise<number> {
  return freePorts(1);
}

/**
 * Returns the first of `count` consecutive unused ports.
 * @param offset if given, the ports that are this much higher are unused too
 */
export async function freePorts(count: number, offset = 0): Promise<number> {
  lock ??= lockBlock();
  const block = ((await lock).address() as AddressInfo).port;
  const span = count + offset;
  for (let tried = 0; tried < BLOCK_SIZE; tried += span) {
    if (next + span > BLOCK_SIZE) next = 1;
    const first = block + next;
    next += span;
    if ((await areFree(first, count)) && (await areFree(first + offset, count))) return first;
  }
  throw new Error(`too many of the ${BLOCK_SIZE} ports from ${block} are in use`);
}

async function lockBlock(): Promise<Server> {
  // The servers and clients of the previous suite may still be shutting down in its block.
  const start = randomInt(BLOCKS);
  for (let block = start; block < start + BLOCKS; block++) {
    const server = await listen(FIRST_PORT + (block % BLOCKS) * BLOCK_SIZE);
    if (server !== undefined) return server.unref();
  }
  throw new Error(`all ${BLOCKS} blocks of ports are in use; run jest with fewer workers`);
}

async function areFree(first: number, count: number): Promise<boolean> {
  for (let port = first; port < first + count; port++) {
    const server = await listen(port);
    if (server === undefined) return false;
    await once(server.close(), 'close');
  }
  return true;
}

function listen(port: number): Promise<Server | undefined> {
  const server = createServer();
  return once(server.listen(port, 'localhost'), 'listening').then(
    () => server,
    () => undefined,
  );
}
