/** Finds the flags of Jest or Vitest without which a rerun would not find or load the test. */

import { readFileSync } from 'node:fs';

const WITH_VALUE = [
  ...[
    'c',
    'config',
    'rootDir',
    'preset',
    'transform',
    'moduleNameMapper',
    'env',
    'testEnvironment',
  ],
  ...['r', 'root', 'dir', 'project', 'environment'],
];
/** These take all words up to the next flag. */
const WITH_LIST = [
  ...['projects', 'selectProjects', 'roots', 'testMatch', 'testRegex'],
  ...['setupFiles', 'setupFilesAfterEnv', 'modulePaths'],
];
const RUNNER = /(^|[/\\])(jest|vitest)(\.m?js)?$/;

export function configurationFlags(): string[] {
  // The command line of a worker is not that of the runner, which is its parent or its main thread.
  for (const words of [process.argv, commandLineOf('self'), commandLineOf(process.ppid)]) {
    const start = words.findIndex((word) => RUNNER.test(word));
    if (start >= 0) return configurationIn(words.slice(start + 1));
  }
  return [];
}

export function configurationIn(args: readonly string[]): string[] {
  let wordsLeft = 0;
  return args.filter((word) => {
    const [, name, value] = /^--?([\w.-]*)(=)?/.exec(word) ?? [];
    if (name === undefined) return wordsLeft-- > 0;
    wordsLeft = WITH_LIST.includes(name) ? Infinity : Number(WITH_VALUE.includes(name) && !value);
    return [...WITH_VALUE, ...WITH_LIST].includes(name);
  });
}

/** Only Linux tells the command line of another process. */
function commandLineOf(pid: number | 'self'): string[] {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0').slice(0, -1);
  } catch {
    return [];
  }
}
