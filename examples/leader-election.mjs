// Leader election with a lock. Start a cluster, and then run this program in several terminals:
//
//   node examples/leader-election.mjs localhost:7001 alice
//
// One process leads at a time. If it stops or cannot reach the cluster, another one takes over.

/* global AbortController, console */

import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClientError, connect } from 'ringsim/client';

const TTL_MS = 3_000;
const [addresses = 'localhost:7001', name = `process ${process.pid}`] = process.argv.slice(2);

// A call must end well within the TTL, so that a leader steps down before its lock expires.
const client = await connect(addresses, { timeoutMs: TTL_MS / 3 });
const stop = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => stop.abort());

console.log(`${name} is a candidate`);
while (!stop.signal.aborted) {
  try {
    const lock = await client.lock('leader', {
      ttlMs: TTL_MS,
      waitMs: Infinity,
      signal: stop.signal,
    });
    if (lock !== undefined) await lead(lock);
  } catch (error) {
    if (!(error instanceof ClientError) || !['TIMEOUT', 'ABORTED'].includes(error.code))
      throw error;
    if (error.code === 'TIMEOUT') console.error(error.message);
  }
}
client.close();

/** @param {import('ringsim/client').Lock} lock */
async function lead(lock) {
  console.log(`${name} is the leader, with token ${lock.token}`);
  try {
    while (!stop.signal.aborted && (await lock.extend()) && (await publish(lock.token)))
      await sleep(TTL_MS / 6);
  } finally {
    console.log(`${name} is no longer the leader`);
  }
  // Releasing the lock lets the next leader take over without waiting for the TTL.
  await lock.release();
}

/**
 * The leader's work: it updates a status record. A paused process can lose its lock without noticing,
 * so the record holds the fencing token of its writer, and is never replaced with a lower token.
 *
 * @param {bigint} token
 * @returns {Promise<boolean>} false if a later leader has written the record
 */
async function publish(token) {
  for (;;) {
    const current = await client.get('status');
    if (current !== undefined && BigInt(current.split(' ')[0] ?? '') > token) return false;
    const status = `${token} ${name} ${new Date().toISOString()}`;
    if (await client.compareAndSet('status', current, status)) return true;
  }
}
