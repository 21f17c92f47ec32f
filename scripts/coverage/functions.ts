/** Names the functions of `src` that a suite has executed, whichever build they ran in. */

import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, relative, resolve } from 'node:path';
import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import { buildSync } from 'esbuild';
import ts from 'typescript';
import { RUNTIME_BUILD } from '../../src/runtime/compiler/runtime-bundles';

/** The functions of one script that have run, by their offsets. `recorder.js` writes these. */
interface Recorded {
  readonly url: string;
  readonly length: number;
  readonly starts: readonly number[];
}

interface Compiled {
  readonly code: string;
  readonly map: string;
  /** The directory to which the paths in the map are relative. */
  readonly directory: string;
}

/** Whatever wraps a script in a function ends it with these characters. */
const WRAPPER_END = '\n})';
/** `scriptOf` in `create-process.ts` wraps the runtime in two functions. */
const RUNTIME_WRAPPER_END = `\n}${WRAPPER_END}`;

const compileSource = createRequire(resolve('package.json'))('./scripts/jest/compile-source') as (
  source: string,
  path: string,
) => Omit<Compiled, 'directory'>;

function memoized<T>(compute: (key: string) => T): (key: string) => T {
  const results = new Map<string, T>();
  return (key) => {
    if (!results.has(key)) results.set(key, compute(key));
    return results.get(key)!;
  };
}

/** Returns a function that names the function whose header contains a position of a source file. */
const headersOf = memoized((path) => {
  const file = ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.Latest);
  const headers: { from: number; to: number }[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isFunctionLike(node) && 'body' in node && node.body !== undefined) {
      headers.push({ from: node.getStart(file), to: node.body.getStart(file) });
    }
    ts.forEachChild(node, visit);
  };
  visit(file);
  return (line: number, column: number) => {
    const position = file.getLineStarts()[line - 1]! + column;
    const header = headers.findLast(({ from, to }) => from <= position && position < to);
    if (header === undefined) return undefined;
    const start = file.getLineAndCharacterOfPosition(header.from);
    return `${path}:${start.line + 1}:${start.character + 1}`;
  };
});

/** @param script a file of `src`, a bundle in `dist`, or `runtime` */
function compiled(script: string): Compiled | undefined {
  if (script === 'runtime') {
    const options = {
      absWorkingDir: resolve(),
      outfile: 'runtime.js',
      sourcemap: 'external',
    } as const;
    const [map, code] = buildSync({ ...RUNTIME_BUILD, ...options, write: false }).outputFiles;
    return { code: code!.text, map: map!.text, directory: '.' };
  }
  if (!existsSync(script)) return undefined;
  const text = readFileSync(script, 'utf8');
  const directory = dirname(script);
  return script.endsWith('.ts')
    ? { ...compileSource(text, basename(script)), directory }
    : { code: text, map: readFileSync(`${script}.map`, 'utf8'), directory };
}

const scriptNamed = memoized((script) => {
  const output = compiled(script);
  if (output === undefined) return undefined;
  const { code, directory } = output;
  const lines = ts.createSourceMapSource(script, code);
  const map = new TraceMap(output.map);
  const functionAt = memoized((offset) => {
    if (Number(offset) < 0) return undefined;
    const { line, character } = lines.getLineAndCharacterOfPosition(Number(offset));
    const original = originalPositionFor(map, { line: line + 1, column: character });
    if (original.source === null) return undefined;
    const path = relative('.', resolve(directory, original.source));
    const isOwn = /^src\/.*\.ts$/.test(path) && !path.includes('/generated/');
    return isOwn ? headersOf(path)(original.line, original.column) : undefined;
  });
  return { length: code.length, functionAt };
});

function functionsOf({ url, length, starts }: Recorded): string[] {
  const file = /(src\/.*\.ts|dist\/\w+\.js)$/.exec(url)?.[1];
  const script = scriptNamed(file ?? 'runtime');
  if (script === undefined) return [];
  const added = length - script.length;
  // Another build of the script has other offsets.
  if (!(added >= 0 && added < 1000)) return [];
  const suffix = file === undefined ? RUNTIME_WRAPPER_END : WRAPPER_END;
  const prefix = added === 0 ? 0 : added - suffix.length;
  return starts.flatMap((start) => script.functionAt(String(start - prefix)) ?? []);
}

/** Returns the functions in a suite's recording, each as `path:line:column`. */
export function functionsIn(recording: string): Set<string> {
  const lines = readFileSync(recording, 'utf8').split('\n');
  // A process that was killed may have written part of a line.
  const whole = new Set(lines.filter((line) => /^\{[^{]*\}$/.test(line)));
  return new Set([...whole].flatMap((line) => functionsOf(JSON.parse(line) as Recorded)));
}
