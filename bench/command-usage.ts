/** Measures a whole Node.js command, in a temporary directory. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execute } from './compare/builds';

const PROBE = `if (require('node:worker_threads').isMainThread)
  process.on('exit', () => require('node:fs').writeFileSync('usage.json', JSON.stringify(process.resourceUsage())));`;

/**
 * Returns the command's output, CPU time and peak memory.
 * @param files the contents of the directory, by name
 */
export function usageOf(args: readonly string[], files: Readonly<Record<string, string>>) {
  const directory = mkdtempSync(join(tmpdir(), 'ringsim-bench-'));
  for (const [name, text] of Object.entries({ ...files, 'probe.js': PROBE }))
    writeFileSync(join(directory, name), text);
  const stdout = execute([process.execPath, '--require', './probe.js', ...args], directory, {
    NODE_EXTRA_CA_CERTS: undefined,
  });
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(
    readFileSync(join(directory, 'usage.json'), 'utf8'),
  ) as NodeJS.ResourceUsage;
  rmSync(directory, { recursive: true });
  return { stdout, seconds: (userCPUTime + systemCPUTime) / 1e6, megabytes: maxRSS / 1024 };
}
