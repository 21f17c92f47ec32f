/** Makes the user's code report the differences from Node.js that only its syntax shows. */

import type { AnyNode } from 'acorn';
import type { Editor } from './editor';

/** What the bundler makes of `require(...)`, `__dirname` and `__filename`. */
const OF_COMMON_JS = /^(__require\(|require_\w+\(|import\.meta\.(dir|file)name$)/;

/** Describes a position in one of the user's files. */
export interface UserSource {
  /** The rest of the line. */
  readonly rest: string;
  /** Whether Node.js would run the file as an ES module. */
  readonly isModule: boolean;
}

/**
 * Makes the edit that precedes the children of `node`, and returns the one that follows them.
 * @param scope the enclosing function, if there is one
 */
export function rewriteDifference(
  editor: Editor,
  node: AnyNode,
  parent: AnyNode,
  scope: { start: number; end: number } | undefined,
  sourceOf: (node: AnyNode) => UserSource | undefined,
): (() => void) | undefined {
  const { code } = editor;
  const { start, end, type } = node;
  const text = code.slice(start, end);
  const note = (difference: string) =>
    editor.wrap(start, end, '($sim.differs((', `), "${difference}"))`);
  const isObject = parent.type === 'MemberExpression' && parent.object === node && type !== 'Super';
  const source = isObject && code.endsWith('.buffer', parent.end) ? sourceOf(node) : undefined;
  if (source) {
    const around = scope ? code.slice(scope.start, scope.end) : source.rest;
    // Wrapping part of an optional chain would end the chain early.
    if (text.includes('?.') || around.includes('byteOffset')) return;
    return editor.wrap(start, end, '($sim.unpooled((', ')))');
  }
  if (isObject && /^module\d*\.parent$/.test(text) && sourceOf(node))
    return note('reads module.parent, which always describes the entry file');
  if ((type !== 'CallExpression' && type !== 'MemberExpression') || !OF_COMMON_JS.test(text))
    return;
  const { rest = '', isModule = false } = sourceOf(node) ?? {};
  const [name] = /^(require|__dirname|__filename)\b/.exec(rest) ?? [];
  return name && isModule ? note(`uses ${name}, which an ES module lacks in Node.js`) : undefined;
}
