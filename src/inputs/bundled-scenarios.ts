/** Locates the scenarios that are bundled with the package. */

import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { PACKAGE_ROOT } from '../common/bundle';

/**
 * Resolves the path of a scenario file. If the path starts with `testcases/` and does not exist in
 * the working directory, falls back to the bundled scenario of that name.
 */
export function resolveScenarioPath(file: string): string {
  if (!/^(\.[\\/])?testcases[\\/]/.test(file) || existsSync(file)) return file;
  const shipped = join(PACKAGE_ROOT, file);
  return existsSync(shipped) ? shipped : file;
}

/**
 * Expands `*` in a file name, as in `testcases/*.conf`. A shell leaves the pattern as it is if the
 * scenarios are only in the package, and the shells of Windows always do.
 */
export function expandScenarioPattern(file: string): string[] {
  if (!basename(file).includes('*') || existsSync(file)) return [file];
  const cwd = resolveScenarioPath(`${dirname(file)}/`);
  const matches = globSync(basename(file).replace(/\*+/g, '*'), { cwd, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map(({ name }) => `${dirname(file)}/${name}`);
  return matches.length > 0 ? matches.sort() : [file];
}

/** The comment that points editors to the JSON Schema. */
const SCHEMA_COMMENT = /^# yaml-language-server:.*\n/;

/** Returns the text of every bundled scenario, keyed by its path under `testcases`. */
export function readBundledScenarios(): Readonly<Record<string, string>> {
  const directory = join(PACKAGE_ROOT, 'testcases');
  const files = globSync('**/*.{yaml,conf}', { cwd: directory }).map((file) =>
    file.replaceAll('\\', '/'),
  );
  const textOf = (file: string) =>
    readFileSync(join(directory, file), 'utf8').replace(SCHEMA_COMMENT, '');
  return Object.fromEntries(files.sort().map((file) => [file, textOf(file)]));
}
