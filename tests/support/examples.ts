/** The example solutions, as source text that tests can patch. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './cli-program';

const read = (name: string) => readFileSync(join(ROOT, 'examples', name), 'utf8');

export const GOSSIP = read('gossip-membership.ts');
