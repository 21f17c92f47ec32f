import { spawnSync } from 'node:child_process';
import { runCli } from '../../support/run-cli';
import { ENVIRONMENT, type TempDirectory } from '../../support/cli-program';

export const COMMANDS = [
  'check',
  'cluster',
  'compare',
  'completion',
  'conformance',
  'diff',
  'dump',
  'explain',
  'fork',
  'grade',
  'init',
  'kv',
  'load',
  'locate',
  'log',
  'owners',
  'proxy',
  'replay',
  'restore',
  'ring',
  'run',
  'salvage',
  'schema',
  'search',
  'serve',
  'shrink',
  'validate',
  'view',
];

/** Writes the completion script for a shell and returns its file name. */
export async function writeScript(here: TempDirectory, shell: string): Promise<string> {
  const { code, stdout, stderr } = await runCli(here, 'completion', shell);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  return here.write(`completion.${shell}`, stdout);
}

export function runShell(here: TempDirectory, shell: string, args: readonly string[]): string[] {
  const { stdout, stderr, status } = spawnSync(shell, args, {
    cwd: here.path,
    encoding: 'utf8',
    env: ENVIRONMENT,
  });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  return stdout.split('\n').filter((line) => line !== '');
}

/** Returns the flags listed in a command's help. */
export async function flagsOf(here: TempDirectory, command: string): Promise<string[]> {
  const { stdout } = await runCli(here, command, '--help');
  return [...stdout.matchAll(/^ {2}(--[a-z-]+(?:, --[a-z-]+)*)/gm)]
    .flatMap(([, flags = '']) => flags.split(', '))
    .sort();
}
