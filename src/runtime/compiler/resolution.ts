/** Makes the bundler find and link modules as Node.js does. */

import { dirname, extname, resolve } from 'node:path';
import type { AnyNode } from 'acorn';
import type { Editor } from './editor';
import { loadEsbuild } from './esbuild';

/**
 * These replace `module`, which only bundlers know. As with `node --no-addons`, the condition
 * `node-addons` is off, so that a package chooses the version of itself that can be simulated.
 */
export const NODE_RESOLUTION = { conditions: ['module-sync'], mainFields: ['main'] };

/** With this suffix, the entry file's path names a module that runs first. */
export const PRELUDE = '?prelude';

const RESOLVES_PACKAGE = /(?<=\bimport\.meta\.resolve(\?\.)?\(")[@#\w][^":]*(?=")/g;
const FOLLOWED = ['', '.js', '.cjs', '.mjs', '.jsx', '.ts', '.cts', '.mts', '.tsx', '.css'];

/** Returns each package that a line passes to `import.meta.resolve`, and its file, if it has one. */
export function resolvedIn(line: string, importer: string): [name: string, file: string][] {
  const names = line.includes('import.meta.resolve') ? line.match(RESOLVES_PACKAGE) : null;
  return (names ?? []).flatMap((name): [string, string][] => {
    try {
      const { metafile } = loadEsbuild().buildSync({
        ...NODE_RESOLUTION,
        stdin: { contents: `import "${name}"`, resolveDir: dirname(importer) },
        loader: Object.fromEntries([...FOLLOWED, extname(name)].map((each) => [each, 'binary'])),
        absWorkingDir: process.cwd(),
        platform: 'node',
        bundle: true,
        write: false,
        metafile: true,
        logLevel: 'silent',
      });
      return [[name, resolve(metafile.inputs['<stdin>']!.imports[0]!.path)]];
    } catch {
      return [];
    }
  });
}

/** Corrects the calls with which the bundler creates the namespace of an ES module, or requires it. */
export function rewriteNamespace(
  editor: Editor,
  node: AnyNode,
  originOf: (node: AnyNode) => { file: string; dialect: unknown } | undefined,
): void {
  if (node.type === 'Program') {
    for (const each of node.body) {
      const [, name] =
        /^__export\(([\w$]+), \{/.exec(editor.code.slice(each.start, each.end)) ?? [];
      if (name !== undefined && originOf(each)?.dialect !== 'commonjs')
        editor.insert(each.start, `$sim.tagNamespace(${name});`);
    }
  } else if (node.type === 'SequenceExpression') {
    const { start } = node.expressions.at(-1)!;
    // The files of the prelude also serve `import()`, which needs the whole namespace.
    if (editor.code.startsWith('__toCommonJS(', start) && !originOf(node)?.file.endsWith(PRELUDE))
      editor.replace({ start, end: start + '__toCommonJS'.length }, '$sim.requireNamespace');
  }
}
