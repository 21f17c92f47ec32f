/** Compiles async plug-ins, whether a scenario names them or a test has imported them. */

import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { AnyNode } from 'acorn';
import type { CompiledProgram } from '../../runtime/process-types';
import { InputError } from '../../common/input-error';
import { asyncDefinition } from './async-module';
import { isAsync, originOf } from '../definition/async-definition';
import { callSiteOf, type Members, noteCallSite } from '../definition/plugin-definition';
import { loadEsbuild } from '../../runtime/compiler/esbuild';
import { compileProgram } from '../../runtime/compiler/compile-program';
import { cached } from '../../runtime/compiler/disk-cache';
import { childrenOf } from '../../runtime/compiler/module-variables';

/** A comment, because a module cannot be evaluated until its native add-ons have been replaced. */
const REPLACEMENT = /^\/\/ @ringsim-replace +(\S+) +(.*\S)/gm;
/** The ways to import `protocol`, which implies `async: true`: by name, directly, or in a namespace. */
const USES_PROTOCOL = [
  /\bprotocol\b(?<!(\bas|:)\s*protocol)[^{}]*\}\s*(from|=\s*require\()\s*['"]ringsim['"]/,
  /['"]ringsim['"]\)\.protocol\b/,
  /\b(\w+)\s*(from|=\s*require\()\s*['"]ringsim['"].*\b\1\.protocol\b/s,
];
const TEST_FILE = /\.(test|spec)\.\w+$/;

/**
 * Whether the source uses `protocol`, or has an object with both `create` and `async: true`. Node.js
 * must not execute such a module, whose imports may start timers or open sockets.
 */
export function declaresAsync(source: string): boolean {
  if (USES_PROTOCOL.some((form) => form.test(source))) return true;
  return /\basync['"]?\s*:\s*true\b/.test(source) && cached(hasAsyncObject, source);
}

function hasAsyncObject(source: string): boolean {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- import() is asynchronous
  const { parse } = require('acorn') as typeof import('acorn');
  try {
    const { code } = loadEsbuild().transformSync(source, {
      loader: 'ts',
      target: 'es2023',
      logLevel: 'silent',
    });
    const has = (node: AnyNode, member: RegExp) =>
      node.type === 'ObjectExpression' &&
      node.properties.some(({ start, end }) => member.test(code.slice(start, end)));
    const search = (node: AnyNode): boolean =>
      (has(node, /^"?async"?: true$/) && has(node, /^(async )?"?create\b/)) ||
      childrenOf(node).some(search);
    return search(parse(code, { ecmaVersion: 'latest', sourceType: 'module' }));
  } catch (error) {
    // Loading the module reports its syntax errors. Any other failure must not be cached.
    if ((error as Error).name === 'SyntaxError' || 'errors' in (error as Error)) return false;
    throw error;
  }
}

/** Returns the file, relative to a plug-in, that replaces each module. */
export function replacementsOf(file: string): Record<string, string> {
  const comments = readFileSync(file, 'utf8').matchAll(REPLACEMENT);
  return Object.fromEntries(Array.from(comments, ([, name, path]) => [name!, path!] as const));
}

export function compileAsyncPlugin(file: string): CompiledProgram {
  return compileProgram(file, dirname(file), replacementsOf(file), true);
}

/** Replaces `create` with that of the compiled module. */
export function compileImported(imported: Members): unknown {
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
