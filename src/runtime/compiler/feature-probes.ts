/** Hides the stand-ins of optional classes and internal members from code that tests for them. */

import type { AnyNode, VariableDeclaration } from 'acorn';
import type { Editor } from './editor';
import { isReference } from './module-variables';

/** Packages have a fallback for these. */
const OPTIONAL_FEATURE = /^(\w+\??\.)*(Blob|File|FormData|BroadcastChannel|MessageChannel)$/;

/** Node.js does not promise its members with an underscore, so a test of one has a fallback. */
// eslint-disable-next-line @typescript-eslint/no-require-imports -- the file needs no inferred type
const INTERNAL = new Set(JSON.stringify(require('../process/node-api.json')).match(/\b_[a-z]\w+/g));

function isInternal(node: AnyNode): boolean {
  if (node.type === 'ChainExpression') return isInternal(node.expression);
  if (node.type !== 'MemberExpression' || node.computed) return false;
  return node.property.type === 'Identifier' && INTERNAL.has(node.property.name);
}

/** The variables of a bundle that were initialized with an internal member, and where their blocks end. */
const aliases = new WeakMap<Editor, Map<string, number>>();

function noteAliases(editor: Editor, { declarations }: VariableDeclaration, end: number): void {
  const ends = aliases.get(editor) ?? new Map<string, number>();
  aliases.set(editor, ends);
  const note = (id: AnyNode) => {
    if (id.type === 'Identifier') ends.set(id.name, Math.max(end, ends.get(id.name) ?? 0));
  };
  for (const { id, init } of declarations) {
    if (init && isInternal(init)) note(id);
    if (id.type !== 'ObjectPattern') continue;
    for (const each of id.properties)
      if ('key' in each && 'name' in each.key && INTERNAL.has(each.key.name)) note(each.value);
  }
}

const isAlias = (editor: Editor, node: AnyNode, parent: AnyNode): boolean =>
  isReference(node, parent) && node.start < (aliases.get(editor)?.get(node.name) ?? 0);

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
  if (node.type === 'VariableDeclaration') noteAliases(editor, node, parent.end);
  if (isInternal(node) || isAlias(editor, node, parent))
    return rewriteInternal(editor, node, parent);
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
  if (isGuarded && parent.type === 'CallExpression' && node.type !== 'Identifier') {
    // The call must keep its receiver.
    const [, owner, key] = /^(?!super\.)([\w$.]+)\.(\w+)$/.exec(text) ?? [];
    if (owner === undefined) return undefined;
    return editor.wrap(node.start, node.start + owner.length, '$sim.optionalIn(', `, "${key!}")`);
  }
  const isCompared = parent.type === 'BinaryExpression' && /^[!=]=/.test(parent.operator);
  if (!isGuarded && !isCompared && !isTested(node, parent)) return undefined;
  return editor.wrap(node.start, node.end, '$sim.optional(', ')');
}
