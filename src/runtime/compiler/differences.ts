/** Makes the user's code report the differences from Node.js that only its syntax shows. */

import type { AnyNode } from 'acorn';
import type { SourceSite } from '../process-types';
import type { Editor } from './editor';

/** What the bundler makes of `require`, `__dirname` and `__filename`. */
const OF_COMMON_JS =
  /^(__require[(.]|require_\w+\(|\$sim\.require\.main|import\.meta\.(dir|file)name$)/;

/** Describes a position in one of the user's files. */
export interface UserSource extends SourceSite {
  /** Starts at 1. */
  readonly column: number;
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
  const text = code.slice(node.start, node.end);
  const note = (difference: string) =>
    editor.wrap(node.start, node.end, '($sim.differs((', `), "${difference}"))`);
  const view = viewOf(node, parent, code);
  const source = view && sourceOf(node);
  if (view && source) {
    const around = scope ? code.slice(scope.start, scope.end) : source.rest;
    // Wrapping part of an optional chain would end the chain early.
    if (text.includes('?.') || around.includes('byteOffset')) return undefined;
    return editor.wrap(view.start, view.end, '($sim.unpooled((', ')))');
  }
  const isUsed =
    (parent.type === 'MemberExpression' && parent.object === node) ||
    (parent.type === 'VariableDeclarator' && parent.init === node);
  if (isUsed && /^module\d*\.parent$/.test(text) && sourceOf(node))
    return note('reads module.parent, which always describes the entry file');
  if (!/^(Call|Member|Binary)Expression$/.test(node.type) || !OF_COMMON_JS.test(text))
    return undefined;
  const { rest = '', isModule = false } = sourceOf(node) ?? {};
  const [name] = /^(require|__dirname|__filename)\b/.exec(rest) ?? [];
  return name && isModule ? note(`uses ${name}, which an ES module lacks in Node.js`) : undefined;
}

/**
 * Returns the object whose `buffer` a node passes on or slices. Other uses are left alone, because
 * the engine quotes compiled code in errors such as "this.buffer.add is not a function".
 */
function viewOf(node: AnyNode, parent: AnyNode, code: string): AnyNode | undefined {
  if (
    parent.type === 'VariableDeclarator' &&
    parent.init === node &&
    parent.id.type === 'ObjectPattern'
  )
    return /[{,]\s*buffer\b/.test(code.slice(parent.id.start, parent.id.end)) ? node : undefined;
  if (node.type !== 'MemberExpression' || node.object.type === 'Super') return undefined;
  if (!code.endsWith('.buffer', node.end)) return undefined;
  const isPassedOn =
    parent.type === 'MemberExpression'
      ? /\.(slice|byteLength)$/.test(code.slice(node.end, parent.end))
      : 'callee' in parent
        ? parent.callee !== node
        : /^(VariableDeclarator|ReturnStatement|ArrowFunctionExpression|Property)$/.test(
            parent.type,
          ) ||
          (parent.type === 'AssignmentExpression' && parent.right === node);
  return isPassedOn ? node.object : undefined;
}
