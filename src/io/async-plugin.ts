/** Compiles async plug-ins, whether a scenario names them or a test has imported them. */

import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CompiledProgram } from '../apps/process-types';
import { InputError } from '../common/input-error';
import { asyncDefinition } from '../plugins/async-module';
import {
  callSiteOf,
  type Members,
  noteCallSite,
  originalOf,
} from '../scenario/builder/plugin-definition';
import { compileProgram } from './programs/compile-program';

/** A comment, because a module cannot be evaluated until its native add-ons have been replaced. */
const REPLACEMENT = /^\/\/ @ringsim-replace +(\S+) +(.*\S)/gm;
/** A stack frame outside any named function, under Node.js, Jest or Vitest. */
const TOP_LEVEL = /^ +at (?:Object\.<anonymous> \((.+):\d+:\d+\)|(.+):\d+:\d+)$/;
const TEST_FILE = /\.(test|spec)\.\w+$/;

export function compileAsyncPlugin(file: string): CompiledProgram {
  const comments = readFileSync(file, 'utf8').matchAll(REPLACEMENT);
  const replace = Array.from(comments, ([, name, path]) => [name!, path!] as const);
  return compileProgram(file, dirname(file), Object.fromEntries(replace), true);
}

/**
 * Replaces `create` with that of the compiled module. Only a top-level definition is certain to be
 * the same there, because a function may have received arguments from the test.
 */
export function compileImported(imported: Members): unknown {
  const original = originalOf(imported);
  const name = String(original['name']);
  const fix = `ringsim compiles an async plug-in itself, so define it at the top level of its own module, as in \`export default membershipProtocol({ ... })\`, or name its module in a scenario file. For variants, use \`parameters\``;
  const [, named, url = named] =
    TOP_LEVEL.exec(callSiteOf(original)?.stack?.split('\n')[3] ?? '') ?? [];
  if (url === undefined || TEST_FILE.test(url)) throw new InputError(name, fix);
  const select = (exports: unknown) => {
    const all = new Set(Object.values(exports as Record<string, Members | undefined>));
    const found = [...all].filter((each) => each?.['async'] === true && each['name'] === name);
    if (found.length === 1) return found[0];
    throw new Error(`${url} exports ${found.length} async plug-ins with this name`);
  };
  const program = compileAsyncPlugin(url.startsWith('file:') ? fileURLToPath(url) : url);
  try {
    const definition = asyncDefinition(program, select, imported) as object;
    if (original === imported) noteCallSite(definition, callSiteOf(original));
    return definition;
  } catch (error) {
    throw error instanceof InputError ? error : new InputError(name, `${String(error)}; ${fix}`);
  }
}
