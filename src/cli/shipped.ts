/** The scenarios that come with the program, for whoever names them where there are none. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { IS_BUNDLE } from './bundle';

/** The package's own folder: above `dist` or, in tests, above `src/cli`. */
export const PACKAGE = resolve(__dirname, IS_BUNDLE ? '..' : '../..');

/** Where to read a file: `testcases/create.conf` is the package's unless there is one here. */
export function placeOf(file: string): string {
  if (!/^(\.[\\/])?testcases[\\/]/.test(file) || existsSync(file)) return file;
  const shipped = join(PACKAGE, file);
  return existsSync(shipped) ? shipped : file;
}

/** The first line of many, which tells editors where their schema is. */
const FOR_EDITORS = /^# yaml-language-server:.*\n/;

/** Their texts, by their files in `testcases`. */
export function shippedScenarios(): Readonly<Record<string, string>> {
  const folder = join(PACKAGE, 'testcases');
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((file) => file.replaceAll('\\', '/'))
    .filter((file) => /\.(yaml|conf)$/.test(file));
  const textOf = (file: string) =>
    readFileSync(join(folder, file), 'utf8').replace(FOR_EDITORS, '');
  return Object.fromEntries(files.sort().map((file) => [file, textOf(file)]));
}
