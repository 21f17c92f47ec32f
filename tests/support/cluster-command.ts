import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { APPLICATION, type TempDirectory } from './cli-program';

const programs: ChildProcess[] = [];

interface Started {
  readonly program: ChildProcess;
  readonly lines: string[];
  /** Resolves once a matching line has been printed. */
  readonly printed: (pattern: RegExp) => Promise<void>;
}

/** Runs the `cluster` command as a child process. */
export function startCluster(
  here: TempDirectory,
  count: number,
  port: number,
  ...flags: string[]
): Started {
  const args = ['cluster', String(count), '--port', String(port), ...flags];
  const program = spawn(process.execPath, [APPLICATION, ...args], { cwd: here.path });
  programs.push(program);
  const lines: string[] = [];
  const output = createInterface({ input: program.stdout });
  output.on('line', (line) => lines.push(line));
  const printed = async (pattern: RegExp) => {
    while (!lines.some((line) => pattern.test(line))) await once(output, 'line');
  };
  return { program, lines, printed };
}

/** Stops the commands that are still running. Once they have exited, no node writes any files. */
export async function stopClusters(): Promise<void> {
  const running = programs.splice(0).filter((program) => program.kill('SIGTERM'));
  await Promise.all(running.map((program) => once(program, 'exit')));
}
