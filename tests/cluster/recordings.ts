/** Verifies the recordings of a cluster of real processes. */

import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Deployment } from './node-process';

type Paths = Pick<Deployment, 'application' | 'directory' | 'recordings'>;

const MIB = 1024 * 1024;
/** The file size limit of the `disk full` fault also ends the recording of that boot. */
const FILE_SIZE_LIMIT = /the disk is full|EFBIG/;

/** @throws Error if a node has stopped recording, unless a fault made it */
export function requireRecording({ directory }: Paths): void {
  const problem = logged(directory, /recording stopped: (.*);/g).find(
    (text) => !FILE_SIZE_LIMIT.test(text),
  );
  if (problem !== undefined) throw new Error(`a node stopped recording: ${problem}`);
}

/**
 * Replays the recording of every boot, and checks the history that the recordings contain.
 * @returns the output of both commands
 * @throws Error if a recording is missing or cut short, a replay differs or the check does not pass
 */
export function verifyRecordings(paths: Paths): string {
  requireRecording(paths);
  const replay = run(paths, 'replay');
  const files = logged(paths.directory, /recording to (.*\.rec)/g);
  if (files.length === 0) throw new Error('no node logged the start of a recording');
  const skipped = files.filter((file) => !replay.includes(file));
  if (skipped.length > 0) throw new Error(`${replay}not replayed: ${skipped.join(' ')}`);
  if (/is\s+damaged/.test(replay)) throw new Error(`${replay}a recording is damaged`);
  const bytes = files.reduce((sum, file) => sum + statSync(file).size, 0);
  const total = `${files.length} boots recorded ${Math.ceil(bytes / MIB)} MiB.`;
  return replay + run(paths, 'check') + total;
}

function run({ application, recordings }: Paths, command: string): string {
  const args = [application, command, recordings!];
  const options = { encoding: 'utf8', maxBuffer: Infinity } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
  if (status !== 0) throw new Error(`${stdout}${stderr}${command} exited with code ${status}`);
  return stdout;
}

/** Returns the first group of each match in the logs of all nodes. */
function logged(directory: string, pattern: RegExp): string[] {
  return readdirSync(directory)
    .filter((name) => name.endsWith('.log'))
    .flatMap((name) => [...readFileSync(join(directory, name), 'utf8').matchAll(pattern)])
    .map((match) => match[1]!);
}
