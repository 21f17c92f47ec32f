/** The example solutions, as source text that tests can patch. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './cli-program';
import { patchedProtocol } from './custom-protocol';

const read = (name: string) => readFileSync(join(ROOT, 'examples', name), 'utf8');

export const BEATS_EXAMPLE = read('beats.js');
export const GOSSIP = read('gossip-membership.ts');
export const QUORUM = read('quorum-store.ts');

/** The example store with a planted bug: it acknowledges updates without applying them. */
export const LOSES_UPDATES = patchedProtocol(
  "type !== 'read' && result",
  "type !== 'read' && type !== 'update' && result",
  QUORUM,
);

/** A workload that `QUORUM` passes and `LOSES_UPDATES` fails. */
export const STORE_SCENARIO = `
duration: 8s
cluster: { nodes: 4, replication: { n: 3 } }
workload: { clients: 2, ratePerClient: 5/s, keys: 3, from: 4s }
expect: [acknowledgedWritesSurvive]
`;

/** Fixes the rate limiter of the app template. */
export function withoutExpiryBug(limiter: string): string {
  return limiter.replace(
    /const hits = .*\n.*expire.*/,
    "const hits = Number((await redis.multi().incr(key).expire(key, 1, 'NX').exec())?.[0]?.[1]);",
  );
}
