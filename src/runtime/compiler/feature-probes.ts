/** Hides the stand-ins of optional classes and internal members from code that tests for them. */

import type { AnyNode } from 'acorn';
import type { Editor } from './editor';

/** Packages have a fallback for these. */
const OPTIONAL_FEATURE = /^(\w+\??\.)*(Blob|File|FormData|BroadcastChannel|MessageChannel)$/;

/** Node.js does not promise its members with an underscore, so a test of one has a fallback. */
const INTERNAL = new Set(JSON.stringify(require('../process/node-api.json')).match(/\b_[a-z]\w+/g));

function isInternal(node: AnyNode): boolean {
  if (node.type === 'ChainExpression') return isInternal(node.expression);
  if (node.type !== 'MemberExpression' || node.computed) return false;
  return node.property.type === 'Identifier' && INTERNAL.has(node.property.name);
}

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
    const isOptional = /^\w+$/.test(key) && OPTIONAL_FEATURE.test(key) && isInPackage(node);
    if (!isOptional && !INTERNAL.has(key)) return undefined;
    return editor.wrap(start, end, '$sim.optionalIn((', `), "${key}")`);
  }
  if (isInternal(node)) return rewriteInternal(editor, node, parent);
  const isTypeOf = parent.type === 'UnaryExpression' && parent.operator === 'typeof';
  const isMember = type === 'MemberExpression' || type === 'ChainExpression';
  if (!isTypeOf && !(isMember && isTested(node, parent))) return undefined;
  const name = editor.code.slice(start, end);
  if (!OPTIONAL_FEATURE.test(name) || !isInPackage(node)) return undefined;
  // The program may have deleted the global.
  const guard = isMember ? '' : `typeof ${name} === "undefined" ? void 0 : `;
  return editor.wrap(start, end, `$sim.optional(${guard}`, ')');
}

function rewriteInternal(editor: Editor, node: AnyNode, parent: AnyNode): (() => void) | undefined {
  const text = editor.code.slice(node.start, node.end);
  const isGuarded = editor.code.startsWith('?.', node.end);
  if (isGuarded && parent.type === 'CallExpression') {
    // The call must keep its receiver.
    const [, owner, key] = /^(?!super\.)([\w$.]+)\.(\w+)$/.exec(text) ?? [];
    if (owner === undefined) return undefined;
    return editor.wrap(node.start, node.start + owner.length, '$sim.optionalIn(', `, "${key!}")`);
  }
  const isCompared = parent.type === 'BinaryExpression' && /^[!=]=/.test(parent.operator);
  if (!isGuarded && !isCompared && !isTested(node, parent)) return undefined;
  return editor.wrap(node.start, node.end, '$sim.optional(', ')');
}
