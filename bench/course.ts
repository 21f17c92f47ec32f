/** Measures whole runs of the course's scenarios. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { DbgLog } from '../src/course/dbg-log';
import { createApplication } from '../src/application/create-application';
import { readConf } from '../src/scenario/formats/conf/read';
import { formatNumber, IS_QUICK, median } from './report';

const RUNS = IS_QUICK ? 1 : 15;

/** Times the CLI from start to exit, alternating with `node -e 0`. */
export function startUp(flags: readonly string[]): string {
  const cwd = mkdtempSync(join(tmpdir(), 'ringsim-bench-'));
  // Loading extra certificates slows down `node -e 0`, which would flatter the ratio.
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
  const time = (args: string[]) => {
    const startedAt = performance.now();
    execFileSync(process.execPath, args, { cwd, env });
    return performance.now() - startedAt;
  };
  const command = [resolve('Application'), resolve('testcases/create.conf'), ...flags];
  const runs = Array.from({ length: RUNS }, () => ({
    bare: time(['-e', '0']),
    ours: time(command),
  }));
  rmSync(cwd, { recursive: true });
  const ms = median(runs.map(({ ours }) => ours));
  const ratio = ms / median(runs.map(({ bare }) => bare));
  return `${formatNumber(ms)} ms, ${ratio.toFixed(1)} times as long as \`node -e 0\``;
}

/** Times a membership scenario, including the formatting of its log. */
export function courseRun(nodes: number): string {
  const startedAt = performance.now();
  const text = `MAX_NNB: ${nodes}\nSINGLE_FAILURE: 1\n`;
  const { scenario } = readConf('bench.conf', Buffer.from(text));
  let characters = 0;
  const log = new DbgLog(scenario, ({ text }) => (characters += text.length));
  createApplication(scenario, '1', [log]).advance();
  if (characters === 0) throw new Error('The run wrote no log.');
  const seconds = (performance.now() - startedAt) / 1000;
  return `${Number(seconds.toPrecision(2))} s, ${formatNumber(process.resourceUsage().maxRSS / 1024)} MB`;
}
