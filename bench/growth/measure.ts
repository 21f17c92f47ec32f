/** Runs the steps of a job at one size. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { freePorts, listens } from '../cluster/processes';
import { MeasuredDirectory, type Usage } from '../command-usage';
import { execute } from '../compare/builds';
import { lines } from './inputs';
import type { Job, Step } from './jobs';

const PROGRAMS: Readonly<Record<string, string>> = {
  ringsim: 'Application',
  library: '.build/growth/library.js',
  jest: 'node_modules/jest/bin/jest.js',
};

/** @param store the path of a user's store */
export async function measureJob(
  job: Job,
  steps: readonly Step[],
  size: number,
  store: string | undefined,
): Promise<Usage[]> {
  const files = { ...job.files?.(size) };
  if (store !== undefined)
    files['x.yaml'] = JSON.stringify({ store, ...(JSON.parse(files['x.yaml']!) as object) });
  using directory = new MeasuredDirectory(files);
  mkdirSync(join(directory.path, 'node_modules'));
  symlinkSync(process.cwd(), join(directory.path, 'node_modules/ringsim'));
  const ports = await freePorts(2);
  const argsOf = (command: string) => {
    const [program, ...words] = command
      .replaceAll('SIZE', String(size))
      .replaceAll(/PORT(\d)/g, (_, i: string) => String(ports[Number(i) - 1]))
      .replace('KEYS', () => lines(size, (i) => `k${i}`))
      .trim()
      .split(/\s+/)
      .flatMap((word) => (word !== 'STORE' ? word : store === undefined ? [] : ['--store', store]));
    return [resolve(PROGRAMS[program!]!), ...words];
  };
  const usages = [];
  for (const step of steps) {
    await runStep(step, size, directory, argsOf);
    usages.push(directory.takeUsage());
  }
  return usages;
}

async function runStep(
  { command, exitCode, input, servers = [] }: Step,
  size: number,
  { path, env }: MeasuredDirectory,
  argsOf: (command: string) => string[],
): Promise<void> {
  await using running = new AsyncDisposableStack();
  for (const server of servers) {
    const args = argsOf(`ringsim ${server}`);
    const options = { cwd: path, env: { ...process.env, ...env }, stdio: 'ignore' } as const;
    const child = spawn(process.execPath, args, options);
    const exited = once(child, 'exit');
    running.defer(async () => {
      child.kill();
      await exited;
    });
    await listens(Number(args.at(-1)));
  }
  execute([process.execPath, ...argsOf(command)], path, env, exitCode, input?.(size));
}
