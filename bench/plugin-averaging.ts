/** Measures averaging gossip as a user runs it: a plug-in, in one whole command. */

import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { usageOf } from './command-usage';
import { formatNumber, IS_QUICK } from './report';

/** A run ends after this many exchanges, which are a timer and two messages each. */
const EXCHANGES = IS_QUICK ? 2_000 : 1_000_000;

export function pluginAveraging(nodes: number): string {
  const scenario = readFileSync('bench/plugins/averaging.yaml', 'utf8')
    .replace('./averaging.js', JSON.stringify(resolve('bench/plugins/averaging.js')))
    .replace(/nodes: \d+/, `nodes: ${nodes}`)
    .replace(/duration: .*/, `duration: ${EXCHANGES / nodes}s`);
  const command = [resolve('Application'), 'run', 'a.yaml', '--no-logs'];
  const { seconds, megabytes } = usageOf(command, { 'a.yaml': scenario });
  const micros = (1e6 * seconds) / (3 * EXCHANGES);
  return `${seconds.toPrecision(2)} s, ${micros.toFixed(2)} µs per event, ${formatNumber(megabytes)} MB`;
}
