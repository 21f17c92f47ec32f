import { cpSync, renameSync, rmSync, statSync, truncateSync } from 'node:fs';

/** What other programs do to a file, by the word with which the node reports it. */
export const TAMPERING = {
  removed: (path: string) => {
    rmSync(path);
  },
  replaced: (path: string) => {
    cpSync(path, `${path}.copy`);
    renameSync(`${path}.copy`, path);
  },
  shortened: (path: string) => {
    truncateSync(path, statSync(path).size >> 1);
  },
};
