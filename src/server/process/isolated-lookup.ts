/**
 * Name lookups for servers. They run in at most two helper processes.
 *
 * They inherit this process's Node.js options.
 */

import dns, { type LookupOptions } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { HelperProcess } from './helper-process';
import { sharedLookup } from '../net/shared-lookup';

type Query = [name: string, options: LookupOptions];
type Answer = Parameters<Parameters<LookupFunction>[2]>;

const RETRY_INTERVAL_MS = 3000;
/** Further lookups wait for one of these to end, or for the next retry. */
const FIRST_ATTEMPTS_AT_ONCE = 16;

const RESOLVER = `
const answer = (query) => new Promise((resolve) =>
  require('node:dns').lookup(...query, (error, ...found) =>
    resolve([error && { ...error, message: error.message }, ...found])));`;

/** Node.js options are inherited, because they can change how names resolve. */
function createResolver(lookupsAtOnce: number): HelperProcess<Query, Answer> {
  // libuv gives lookups half of its threads.
  const env = { ...process.env, UV_THREADPOOL_SIZE: String(2 * lookupsAtOnce) };
  return new HelperProcess(RESOLVER, { nodeFlags: process.execArgv, env });
}

/**
 * The first attempt at a lookup is never canceled, so a resolver that is merely slow still works.
 * Meanwhile, the lookup is retried in a fresh process, in case the name has recovered.
 */
export function isolatedLookup(): LookupFunction {
  const resolver = createResolver(FIRST_ATTEMPTS_AT_ONCE);
  const pending = new Map<Query, (...answer: Answer) => void>();
  let retries: HelperProcess<Query, Answer> | undefined;
  let timer: NodeJS.Timeout | undefined;

  const firstAttempt = sharedLookup((name, options, done) => {
    resolver.ask([name, options], (answer) => {
      if (!resolver.hasAnswered) dns.lookup(name, options, done);
      else if (answer === undefined) done(new Error(`the lookup of ${name} was interrupted`), []);
      else done(...answer);
    });
  });

  function retry(): void {
    retries?.stop();
    retries = createResolver(pending.size);
    for (const query of pending.keys()) retries.ask(query, finish.bind(undefined, query));
  }

  function finish(query: Query, answer?: Answer): void {
    const done = pending.get(query);
    if (done === undefined || answer === undefined) return;
    pending.delete(query);
    if (pending.size === 0) {
      clearInterval(timer);
      retries?.stop();
    }
    const [error, ...found] = answer;
    done(error && Object.assign(new Error(error.message), error), ...found);
  }

  return sharedLookup((name, options, done) => {
    // The default host is in the hosts file, and is not worth a process.
    if (name === 'localhost') {
      dns.lookup(name, options, done);
      return;
    }
    const query: Query = [name, options];
    if (pending.size === 0) timer = setInterval(retry, RETRY_INTERVAL_MS).unref();
    pending.set(query, done);
    firstAttempt(name, options, (...answer) => {
      finish(query, answer);
    });
  });
}
