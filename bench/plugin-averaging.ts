/** Measures averaging gossip as a user runs it: a plug-in, in one whole command. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execute } from './compare/builds';
import { formatNumber } from './report';

/** A run ends after this many exchanges, which are three events each. */
const EXCHANGES = 1_000_000;
const SECONDS_MAX = 100;

const PROBE = `if (require('node:worker_threads').isMainThread)
  process.on('exit', () => require('node:fs').writeFileSync('usage.json', JSON.stringify(process.resourceUsage())));`;

export function pluginAveraging(nodes: number): string {
  const directory = mkdtempSync(join(tmpdir(), 'ringsim-bench-'));
  const scenario = readFileSync('bench/plugins/averaging.yaml', 'utf8')
    .replace('./averaging.js', JSON.stringify(resolve('bench/plugins/averaging.js')))
    .replace(/nodes: \d+/, `nodes: ${nodes}`)
    .replace(/duration: .*/, `duration: ${Math.min(SECONDS_MAX, EXCHANGES / nodes)}s`);
  writeFileSync(join(directory, 'a.yaml'), scenario);
  writeFileSync(join(directory, 'probe.js'), PROBE);
  const command = [resolve('Application'), 'run', 'a.yaml', '--no-logs'];
  execute([process.execPath, '--require', './probe.js', ...command], directory, {
    NODE_EXTRA_CA_CERTS: undefined,
  });
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(
    readFileSync(join(directory, 'usage.json'), 'utf8'),
  ) as NodeJS.ResourceUsage;
  rmSync(directory, { recursive: true });
  const seconds = (userCPUTime + systemCPUTime) / 1e6;
  return `${seconds.toPrecision(2)} s, ${formatNumber(maxRSS / 1024)} MB`;
}
