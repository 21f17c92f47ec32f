/** Reads from a file's syntax tree the facts that decide how a plug-in is loaded. */

import type { AnyNode } from 'acorn';
import { loadEsbuild } from '../../runtime/compiler/esbuild';
import { awaits, childrenOf } from '../../runtime/compiler/module-variables';

export interface ModuleSyntax {
  /** Whether it runs as CommonJS without a compiler. */
  readonly isScript: boolean;
  /** The literal names that it passes to `require`. */
  readonly requires: readonly string[];
  /** Whether it uses `import.meta` or top-level `await`, which a bundle cannot have. */
  readonly needsImport: boolean;
  readonly definesAsync: boolean;
}

/** Rules out most files by their text, because compiling one file of TypeScript starts a process. */
export function mayDefineAsync(source: string): boolean {
  const has = (...words: string[]) => words.every((word) => source.includes(word));
  return has('ringsim', 'protocol') || (has('async') && /\bcreate\b/.test(source));
}

/** A file that has a syntax error is no script, and uses nothing. Loading it reports the error. */
export function syntaxOf(file: string, source: string): ModuleSyntax {
  const code = /\.(json|node)$/.test(file) ? '' : source;
  const script = file.endsWith('.mjs') ? undefined : parse(() => code, 'commonjs');
  const loader = /x$/i.test(file) ? 'tsx' : 'ts';
  const options = { loader, target: 'es2025', logLevel: 'silent' } as const;
  const tree =
    script ??
    parse(() => code, 'module') ??
    parse(() => loadEsbuild().transformSync(code, options).code, 'module');
  const nodes = tree ? descendantsOf(tree) : [];
  const usesMeta = nodes.some(
    (node) => node.type === 'MetaProperty' && node.meta.name === 'import',
  );
  return {
    isScript: script !== undefined,
    requires: nodes.flatMap(requiredName),
    needsImport: usesMeta || (tree !== undefined && awaits(tree)),
    definesAsync: usesProtocol(nodes) || nodes.some(isAsyncDefinition),
  };
}

function parse(code: () => string, sourceType: 'commonjs' | 'module'): AnyNode | undefined {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- import() is asynchronous
  const acorn = require('acorn') as typeof import('acorn');
  try {
    return acorn.parse(code(), { ecmaVersion: 'latest', sourceType });
  } catch (error) {
    if ((error as Error).name === 'SyntaxError' || 'errors' in (error as Error)) return undefined;
    throw error;
  }
}

function descendantsOf(root: AnyNode): AnyNode[] {
  const nodes = [root];
  for (const node of nodes) for (const child of childrenOf(node)) nodes.push(child);
  return nodes;
}

/** Returns the text of an identifier or a literal. */
function nameOf(node: AnyNode | null | undefined): unknown {
  return node?.type === 'Identifier' ? node.name : node?.type === 'Literal' && node.value;
}

function requiredName(node: AnyNode): string[] {
  if (node.type !== 'CallExpression' || nameOf(node.callee) !== 'require') return [];
  const [name] = node.arguments;
  return name?.type === 'Literal' ? [String(name.value)] : [];
}

function memberOf(node: AnyNode, key: string) {
  const members =
    'properties' in node ? node.properties : node.type === 'ClassBody' ? node.body : [];
  return members.find((each) => 'key' in each && nameOf(each.key) === key) as
    { value?: AnyNode } | undefined;
}

/** Recognizes an object or a class with `create` and `async`. */
function isAsyncDefinition(node: AnyNode): boolean {
  const flag = node.type === 'ObjectPattern' ? undefined : memberOf(node, 'async')?.value;
  const isOff = flag?.type === 'Literal' && flag.value !== true;
  return Boolean(flag) && !isOff && memberOf(node, 'create') !== undefined;
}

/** Whether the code takes `protocol` from ringsim, which it may hold in any number of variables. */
function usesProtocol(nodes: readonly AnyNode[]): boolean {
  const variables = new Set<unknown>();
  const isLibrary = (node: AnyNode | null | undefined): boolean => {
    if (node?.type === 'Literal') return node.value === 'ringsim';
    if (node?.type === 'Identifier') return variables.has(node.name);
    if (node?.type === 'MemberExpression')
      return nameOf(node.property) === 'default' && isLibrary(node.object);
    // A call is `require`, or a compiler's wrapper around it.
    return (
      /^(Call|Import|Await)Expression$/.test(node?.type ?? '') && childrenOf(node!).some(isLibrary)
    );
  };
  const targets: AnyNode[] = [];
  for (const node of nodes.toSorted((a, b) => a.start - b.start)) {
    const bound =
      node.type === 'VariableDeclarator' && isLibrary(node.init)
        ? [node.id]
        : node.type === 'AssignmentExpression' && isLibrary(node.right)
          ? [node.left]
          : 'specifiers' in node && isLibrary(node.source)
            ? node.specifiers
            : [];
    for (const each of bound)
      if (!('imported' in each)) variables.add(nameOf('local' in each ? each.local : each));
    targets.push(...bound);
  }
  const takenName = (node: AnyNode) =>
    nameOf(
      'imported' in node
        ? node.imported
        : 'exported' in node && 'local' in node
          ? node.local
          : undefined,
    );
  return (
    targets.some((each) => takenName(each) === 'protocol' || memberOf(each, 'protocol')) ||
    nodes.some(
      (node) =>
        node.type === 'MemberExpression' &&
        nameOf(node.property) === 'protocol' &&
        isLibrary(node.object),
    )
  );
}
