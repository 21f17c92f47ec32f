/** Measures averaging gossip as a user runs it: a plug-in, in one whole command. */

import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { usageOf } from './command-usage';
import { formatNumber } from './report';

/** A run ends after this many exchanges, which are three events each. */
const EXCHANGES = 1_000_000;
const SECONDS_MAX = 100;

export function pluginAveraging(nodes: number): string {
  const scenario = readFileSync('bench/plugins/averaging.yaml', 'utf8')
    .replace('./averaging.js', JSON.stringify(resolve('bench/plugins/averaging.js')))
    .replace(/nodes: \d+/, `nodes: ${nodes}`)
    .replace(/duration: .*/, `duration: ${Math.min(SECONDS_MAX, EXCHANGES / nodes)}s`);
  const command = [resolve('Application'), 'run', 'a.yaml', '--no-logs'];
  const { seconds, megabytes } = usageOf(command, { 'a.yaml': scenario });
  return `${seconds.toPrecision(2)} s, ${formatNumber(megabytes)} MB`;
}
