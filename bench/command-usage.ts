/** Measures whole Node.js commands, in a temporary directory. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execute } from './compare/builds';

const PROBE = `if (require('node:worker_threads').isMainThread)
  process.on('exit', () => require('node:fs').writeFileSync(\`\${__dirname}/\${process.pid}.usage\`, JSON.stringify(process.resourceUsage())));`;

/** CPU time and peak memory. */
export interface Usage {
  readonly seconds: number;
  readonly megabytes: number;
}

export class MeasuredDirectory implements Disposable {
  readonly path = mkdtempSync(join(tmpdir(), 'ringsim-bench-'));
  /** With these variables, a Node.js process and its children report their usage when they exit. */
  readonly env = {
    NODE_OPTIONS: `--require ${JSON.stringify(join(this.path, 'probe.js'))}`,
    NODE_EXTRA_CA_CERTS: undefined,
  };

  /** @param files the contents of the directory, by name */
  constructor(files: Readonly<Record<string, string>>) {
    for (const [name, text] of Object.entries({ ...files, 'probe.js': PROBE }))
      writeFileSync(join(this.path, name), text);
  }

  /** Returns the sum over the processes that have exited since the last call. */
  takeUsage(): Usage {
    const sum = { seconds: 0, megabytes: 0 };
    for (const name of readdirSync(this.path).filter((each) => each.endsWith('.usage'))) {
      const file = join(this.path, name);
      const usage = JSON.parse(readFileSync(file, 'utf8')) as NodeJS.ResourceUsage;
      rmSync(file);
      sum.seconds += (usage.userCPUTime + usage.systemCPUTime) / 1e6;
      sum.megabytes += usage.maxRSS / 1024;
    }
    return sum;
  }

  [Symbol.dispose](): void {
    rmSync(this.path, { recursive: true });
  }
}

/** Returns the command's output and usage. */
export function usageOf(args: readonly string[], files: Readonly<Record<string, string>>) {
  using directory = new MeasuredDirectory(files);
  const stdout = execute([process.execPath, ...args], directory.path, directory.env);
  return { stdout, ...directory.takeUsage() };
}
