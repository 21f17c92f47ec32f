/** Reads the result files of `search` and verifies that their scenario is unchanged. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { digestOf } from '../../../history/canonical-json';
import { InputError } from '../../../common/input-error';
import { decodeText } from '../../../common/decode-text';
import { readSearch, type SavedSearch, type Search } from '../../../search/results/saved-search';
import { readLimited, readScenarioBytes } from '../../../inputs/load-scenario';
import { readPluginSources } from '../../files/plugin-sources';
import type { Scenario } from '../../../scenario/model/scenario';

const SEARCH_FILE = 'search.json';
const BYTES_MAX = 64 << 20;

/**
 * Returns the path of a search's result file.
 * @param path a result file, or the directory that contains it
 */
export function resolveSearchFile(path: string): string {
  return path.endsWith('.json') ? path : join(path, SEARCH_FILE);
}

/**
 * Reads and validates the result file of a search.
 * @throws InputError if the file is missing or is not a search result
 */
export function readSearchFile(path: string): SavedSearch {
  const file =
    statSync(path, { throwIfNoEntry: false })?.isDirectory() === true
      ? resolveSearchFile(path)
      : path;
  const bytes = readLimited(file, BYTES_MAX, 'a search result file');
  if (bytes.length > BYTES_MAX) {
    throw new InputError(
      file,
      `the file exceeds the size limit of ${BYTES_MAX} bytes for a search result file`,
    );
  }
  return readSearch(file, decodeText(file, bytes));
}

/** Returns a digest for detecting whether a scenario file has changed. */
export function digestOfFile(file: string, bytes: Uint8Array): string {
  return digestOf(decodeText(file, bytes));
}

/**
 * Reads the scenario file of a saved search.
 * @throws InputError if the file has changed since the search started
 */
export function readUnchangedScenario({ file, digest }: Search): Uint8Array {
  const bytes = readScenarioBytes(file);
  if (digestOfFile(file, bytes) === digest) return bytes;
  throw new InputError(
    file,
    'the scenario file has changed since the search started: restore it or start a new search',
  );
}

/**
 * Adds the digest of the scenario's plug-ins and programs, which depends on no path, to a search.
 * @throws InputError if the search started with different code
 */
export function withCodeDigest(search: Search, scenario: Scenario): Search {
  const code = [
    ...readPluginSources(scenario),
    ...(scenario.apps ?? []).map(({ digest }) => digest),
  ];
  const codeDigest = code.length === 0 ? undefined : digestOf(code);
  if ([undefined, codeDigest].includes(search.codeDigest)) return { ...search, codeDigest };
  throw new InputError(
    search.file,
    'a plug-in, a program or one of their imports has changed since the search started: restore it or start a new search',
  );
}
