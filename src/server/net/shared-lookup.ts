import dns from 'node:dns';
import type { LookupFunction } from 'node:net';

/**
 * Returns a lookup function that joins an identical lookup in progress instead of starting another.
 * A lookup cannot be canceled, and holds one of libuv's few threads even after its socket has
 * closed. Retries for one slow name would otherwise delay the lookups of all other names.
 */
export function sharedLookup(lookup?: LookupFunction): LookupFunction {
  const inProgress = new Map<string, Parameters<LookupFunction>[2][]>();
  return (name, options, done) => {
    const key = JSON.stringify([name, options]);
    const waiting = inProgress.getOrInsert(key, []);
    if (waiting.push(done) > 1) return;
    (lookup ?? dns.lookup)(name, options, (...answer) => {
      inProgress.delete(key);
      for (const each of waiting) each(...answer);
    });
  };
}
