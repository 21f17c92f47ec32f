/**
 * Hides the stand-ins of optional classes and members from code that tests for them.
 *
 * A package can also test for Brotli streams while it loads, and consult lists such as
 * `crypto.getCiphers()`.
 */

import type { AnyNode } from 'acorn';
import type { Editor } from './editor';
import { isReference } from './module-variables';
import {
  INTERNAL,
  isUnsupported,
  isUnsupportedGlobal,
  rewriteUnsupportedTest,
  rewriteUnsupportedUse,
} from './unsupported-names';

/** Packages have a fallback for these. */
const OPTIONAL_FEATURE = /^(\w+\??\.)*(Blob|File|FormData|BroadcastChannel|MessageChannel)$/;

const isOptional = (key: string) => INTERNAL.has(key) || isUnsupported(key);

interface Seen {
  /** The variables that were initialized with an optional member, and where their blocks end. */
  readonly aliases: Map<string, { key: string; end: number }>;
  /** The `try` blocks and functions that may still contain the current node, outermost first. */
  readonly scopes: AnyNode[];
}

const seenByBundle = new WeakMap<Editor, Seen>();

/** Returns the key of the optional member or global that a node reads. */
function optionalKey(seen: Seen, node: AnyNode, parent: AnyNode): string | undefined {
  if (node.type === 'ChainExpression') return optionalKey(seen, node.expression, node);
  if (node.type === 'MemberExpression') {
    const key = !node.computed && node.property.type === 'Identifier' ? node.property.name : '';
    const isOwn = node.object.type === 'ThisExpression' || node.object.type === 'Super';
    return INTERNAL.has(key) || (isUnsupported(key) && !isOwn) ? key : undefined;
  }
  if (!isReference(node, parent)) return undefined;
  const alias = seen.aliases.get(node.name);
  if (alias && node.start < alias.end) return alias.key;
  return isUnsupportedGlobal(node.name) ? node.name : undefined;
}

function note(seen: Seen, node: AnyNode, parent: AnyNode): void {
  const { aliases, scopes } = seen;
  while ((scopes.at(-1)?.end ?? Infinity) <= node.start) scopes.pop();
  const isCaught = parent.type === 'TryStatement' && parent.block === node && !!parent.handler;
  if (isCaught || node.type.includes('Function')) scopes.push(node);
  const alias = (id: AnyNode, key = '') => {
    if (id.type !== 'Identifier' || !isOptional(key)) return;
    aliases.set(id.name, { key, end: Math.max(parent.end, aliases.get(id.name)?.end ?? 0) });
  };
  if (node.type === 'ImportDeclaration')
    for (const each of node.specifiers)
      if ('imported' in each && 'name' in each.imported) alias(each.local, each.imported.name);
  if (node.type !== 'VariableDeclaration') return;
  for (const { id, init } of node.declarations) {
    if (init) alias(id, optionalKey(seen, init, node));
    if (id.type !== 'ObjectPattern') continue;
    for (const each of id.properties)
      if ('key' in each && 'name' in each.key) alias(each.value, each.key.name);
  }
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
  if (!seenByBundle.has(editor)) seenByBundle.set(editor, { aliases: new Map(), scopes: [] });
  const seen = seenByBundle.get(editor)!;
  note(seen, node, parent);
  const closeTest = rewriteUnsupportedTest(editor, node, parent, isInPackage);
  if (closeTest) return closeTest;
  if (parent.type === 'BinaryExpression' && parent.operator === 'in' && parent.right === node) {
    const key = parent.left.type === 'Literal' ? String(parent.left.value) : '';
    const isFeature = /^\w+$/.test(key) && OPTIONAL_FEATURE.test(key) && isInPackage(node);
    if (!isFeature && !INTERNAL.has(key)) return undefined;
    return editor.wrap(start, end, '$sim.optionalIn((', `), "${key}")`);
  }
  const key = optionalKey(seen, node, parent);
  if (key !== undefined) {
    const close = rewriteTest(editor, node, parent);
    if (close || !isUnsupported(key)) return close;
    const isCaught = seen.scopes.at(-1)?.type === 'BlockStatement';
    return rewriteUnsupportedUse(editor, node, parent, {
      key,
      isCaught,
      isInPackage: isInPackage(node),
    });
  }
  const isTypeOf = parent.type === 'UnaryExpression' && parent.operator === 'typeof';
  const isMember = type === 'MemberExpression' || type === 'ChainExpression';
  if (!isTypeOf && !(isMember && isTested(node, parent))) return undefined;
  const name = editor.code.slice(start, end);
  if (!OPTIONAL_FEATURE.test(name) || !isInPackage(node)) return undefined;
  return editor.wrap(start, end, `$sim.optional(${isMember ? '' : unlessDeleted(name)}`, ')');
}

const unlessDeleted = (global: string) => `typeof ${global} === "undefined" ? void 0 : `;

function rewriteTest(editor: Editor, node: AnyNode, parent: AnyNode): (() => void) | undefined {
  const text = editor.code.slice(node.start, node.end);
  const isGuarded = editor.code.startsWith('?.', node.end);
  if (isGuarded && parent.type === 'CallExpression' && node.type !== 'Identifier') {
    // The call must keep its receiver.
    const [, owner, key] = /^(?!super\.)([\w$.]+)\.(\w+)$/.exec(text) ?? [];
    if (owner === undefined) return undefined;
    const probe = isUnsupported(key!) ? '$sim.unsupported.optionalIn(' : '$sim.optionalIn(';
    return editor.wrap(node.start, node.start + owner.length, probe, `, "${key!}")`);
  }
  const isCompared = parent.type === 'BinaryExpression' && /^[!=]=/.test(parent.operator);
  if (!isGuarded && !isCompared && !isTested(node, parent)) return undefined;
  const guard = isUnsupportedGlobal(text) ? unlessDeleted(text) : '';
  return editor.wrap(node.start, node.end, `$sim.optional(${guard}`, ')');
}
