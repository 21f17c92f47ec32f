/** Locates the scenarios that are bundled with the package. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { IS_BUNDLE } from './bundle';

/** The package root: one level above `dist` or, when running from source, two above this file. */
export const PACKAGE = resolve(__dirname, IS_BUNDLE ? '..' : '../..');

/**
 * Resolves a path under `testcases/` to the bundled file if it does not exist in the working
 * directory.
 */
export function placeOf(file: string): string {
  if (!/^(\.[\\/])?testcases[\\/]/.test(file) || existsSync(file)) return file;
  const shipped = join(PACKAGE, file);
  return existsSync(shipped) ? shipped : file;
}

/** The comment that points editors to the JSON Schema. */
const FOR_EDITORS = /^# yaml-language-server:.*\n/;

/** Returns the text of every bundled scenario, keyed by its path under `testcases`. */
export function shippedScenarios(): Readonly<Record<string, string>> {
  const folder = join(PACKAGE, 'testcases');
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((file) => file.replaceAll('\\', '/'))
    .filter((file) => /\.(yaml|conf)$/.test(file));
  const textOf = (file: string) =>
    readFileSync(join(folder, file), 'utf8').replace(FOR_EDITORS, '');
  return Object.fromEntries(files.sort().map((file) => [file, textOf(file)]));
}
