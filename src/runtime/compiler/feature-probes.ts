/** Hides the stand-ins of optional classes from a package that tests for them. */

import type { AnyNode } from 'acorn';
import type { Editor } from './editor';

/** Packages have a fallback for these. */
const OPTIONAL_FEATURE = /^(\w+\??\.)*(Blob|File|FormData|BroadcastChannel|MessageChannel)$/;

/** The last operand of `||` is left out, because it is the fallback and not the test. */
function isTested(node: AnyNode, parent: AnyNode): boolean {
  switch (parent.type) {
    case 'UnaryExpression':
      return parent.operator === 'typeof' || parent.operator === '!';
    case 'LogicalExpression':
      return parent.left === node || parent.operator === '&&';
    case 'IfStatement':
    case 'ConditionalExpression':
      return parent.test === node;
    default:
      return false;
  }
}

/** Makes the edit that precedes the children of `node`, and returns the one that follows them. */
export function rewriteFeatureProbe(
  editor: Editor,
  node: AnyNode,
  parent: AnyNode,
  isInPackage: (node: AnyNode) => boolean,
): (() => void) | undefined {
  const { start, end, type } = node;
  if (parent.type === 'BinaryExpression' && parent.operator === 'in' && parent.right === node) {
    const key = parent.left.type === 'Literal' ? String(parent.left.value) : '';
    if (!/^\w+$/.test(key) || !OPTIONAL_FEATURE.test(key) || !isInPackage(node)) return undefined;
    return editor.wrap(start, end, '$sim.optionalIn((', `), "${key}")`);
  }
  const isTypeOf = parent.type === 'UnaryExpression' && parent.operator === 'typeof';
  const isMember = type === 'MemberExpression' || type === 'ChainExpression';
  if (!isTypeOf && !(isMember && isTested(node, parent))) return undefined;
  const name = editor.code.slice(start, end);
  if (!OPTIONAL_FEATURE.test(name) || !isInPackage(node)) return undefined;
  // The program may have deleted the global.
  const guard = isMember ? '' : `typeof ${name} === "undefined" ? void 0 : `;
  return editor.wrap(start, end, `$sim.optional(${guard}`, ')');
}
