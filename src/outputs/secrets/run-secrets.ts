/** Finds the secrets that a run has used, which its pages and its other outputs could hold. */

import { resolve } from 'node:path';
import { escapeControlCharacters } from '../../common/input-error';
import { PRIVATE_FILE } from '../../os/file-modes';
import { importGraphOf } from '../../plugins/loading/compile-module';
import { resolveModule } from '../../plugins/loading/load-plugin';
import { bundledPaths } from '../../runtime/compiler/project-files';
import type { ProjectFiles } from '../../runtime/process-types';
import { programsOf } from '../../scenario/builder/programs';
import { pluginsIn } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { secretFiles } from './secret-files';
import { secretVariables } from './secret-variables';

const SECRETS_FLAG = '--include-secrets';
/** Stands for the flag in tests. */
export const SECRETS_VARIABLE = 'RINGSIM_INCLUDE_SECRETS';
const NAMED_MAX = 10;

/** The real files behind a program or a plug-in. The first of `code` is its entry file. */
export interface UsedFiles {
  readonly code: readonly string[];
  readonly data: readonly string[];
}

/**
 * Returns the lines that say why something was not written.
 * @param permission what includes the secrets
 */
export function describeSecrets(
  what: string,
  secrets: readonly string[],
  permission = SECRETS_FLAG,
): string[] {
  const more = secrets.length - NAMED_MAX;
  return [
    `${what}, because the run may use secrets:`,
    ...secrets.slice(0, NAMED_MAX).map((secret) => `  ${secret}`),
    ...(more > 0 ? [`  and ${more} more`] : []),
    `To include them, in files that only you can read, add ${permission}.`,
  ].map(escapeControlCharacters);
}

export function filesUsedBy({ known, sourceFiles, realPaths }: ProjectFiles): UsedFiles {
  // Passing through a directory reveals nothing of it, and neither does an empty file.
  const paths = Object.keys(known).filter((path) => !path.endsWith('/') && known[path] !== '');
  return { code: sourceFiles!(), data: paths.flatMap(realPaths!) };
}

export function secretsAmong(used: readonly UsedFiles[]): string[] {
  const files = used.flatMap(({ code, data }) => [...data, ...code]);
  const entries = used.map(({ code }) => code[0]!);
  return secretFiles(files, entries);
}

export function projectsOf(scenario: Scenario): ProjectFiles[] {
  const all = [...programsOf(scenario), ...pluginsIn(scenario.cluster)];
  return all.flatMap(({ project }) => project ?? []);
}

/** Describes the secrets that the scenario's code has used so far, in any run of this thread. */
export function secretsUsedBy(scenario: Scenario): string[] {
  const modules = pluginsIn(scenario.cluster).flatMap(({ path, project }) => {
    if (path === undefined || project !== undefined) return [];
    const entry = resolveModule(path);
    return { code: [entry, ...bundledPaths(importGraphOf(entry, 'cjs') ?? {})], data: [] };
  });
  const used = [...projectsOf(scenario).map(filesUsedBy), ...modules];
  return [...secretsAmong(used), ...secretVariables(scenario)];
}

export function testIncludesSecrets(): boolean {
  return process.env[SECRETS_VARIABLE] === 'yes';
}

/**
 * Returns the mode of an output, or undefined for the usual one.
 * @param inputs the files that it repeats. If one may be secret, the output is private too.
 */
export function outputMode(hasSecrets: boolean, inputs: readonly string[] = []) {
  const files = inputs.map((file) => resolve(file));
  try {
    return hasSecrets || secretFiles(files, files).length > 0 ? PRIVATE_FILE : undefined;
  } catch {
    // An input such as a pipe has no path to judge.
    return PRIVATE_FILE;
  }
}
