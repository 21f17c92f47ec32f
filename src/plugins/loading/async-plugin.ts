/** Compiles async plug-ins, whether a scenario names them or a test has imported them. */

import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CompiledProgram } from '../../runtime/process-types';
import { InputError } from '../../common/input-error';
import { asyncDefinition } from './async-module';
import { isAsync, originOf } from '../definition/async-definition';
import { callSiteOf, type Members, noteCallSite } from '../definition/plugin-definition';
import { compileProgram } from '../../runtime/compiler/compile-program';

/** A comment, because a module cannot be evaluated until its native add-ons have been replaced. */
const REPLACEMENT = /^\/\/ @ringsim-replace +(\S+) +(.*\S)/gm;
const TEST_FILE = /\.(test|spec)\.\w+$/;

/** Returns the file, relative to a plug-in, that replaces each module. */
export function replacementsOf(file: string): Record<string, string> {
  const comments = readFileSync(file, 'utf8').matchAll(REPLACEMENT);
  return Object.fromEntries(Array.from(comments, ([, name, path]) => [name!, path!] as const));
}

export function compileAsyncPlugin(file: string): CompiledProgram {
  return compileProgram(file, dirname(file), replacementsOf(file), true);
}

/** Replaces the `create` of an async definition with that of the compiled module. */
export function loadImported(imported: unknown): unknown {
  if (!isAsync(imported)) return imported;
  const { definition: original = imported, module: url } = originOf(imported) ?? {};
  const name = String(original['name']);
  const fix = `ringsim compiles an async plug-in itself, so define it at the top level of its own module, as in \`export default protocol({ ... })\`, or name its module in a scenario file. For variants, use \`parameters\``;
  if (url === undefined || TEST_FILE.test(url)) throw new InputError(name, fix);
  const select = (exports: unknown) => {
    const all = new Set([exports, ...Object.values(exports as Members)]);
    const found = [...all].filter((each) => isAsync(each) && each['name'] === name);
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
