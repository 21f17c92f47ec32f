/** Measures programs as a user runs them, in whole commands. */

import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { usageOf } from './command-usage';
import { formatNumber, IS_QUICK } from './report';

const [SEEDS, REQUESTS] = IS_QUICK ? [2, 20] : [300, 20_000];
const CLI = resolve('Application');

function filesIn(directory: string): Record<string, string> {
  const read = (name: string) => readFileSync(join(directory, name), 'utf8');
  const files = readdirSync(directory, { withFileTypes: true }).filter((each) => each.isFile());
  return Object.fromEntries(files.map(({ name }) => [name, read(name)]));
}

/** Searches the example with its bug fixed, because a failed seed runs twice. */
export function programSearch(): string {
  const files = filesIn('examples/ring-store');
  files['server.js'] = files['server.js']!.replace(
    'attempts = 2',
    "attempts = method === 'GET' ? 2 : 1",
  );
  const command = [CLI, 'search', 'system.yaml', '--faults', '--jobs=1', `--seeds=${SEEDS}`];
  return `${formatNumber(SEEDS / usageOf(command, files).seconds, 1)} seeds/s`;
}

export function requests(): string {
  const files = filesIn('bench/programs');
  const scenario = `apps:
  - { name: echo, run: ./server.js }
  - { run: ./client.js, client: true, args: ['http://echo', '${REQUESTS}'] }`;
  const simulated = usageOf([CLI, 'run', 'a.yaml', '--no-logs'], { ...files, 'a.yaml': scenario });
  const real = usageOf(['loopback.js', String(REQUESTS)], files);
  const micros = formatNumber((1e6 * simulated.seconds) / REQUESTS);
  const ratio = (simulated.seconds / real.seconds).toFixed(2);
  return `${micros} µs, ${ratio} times as long as in Node.js on loopback`;
}
