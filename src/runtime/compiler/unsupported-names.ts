/** Marks the uses of optional APIs, for the probes of `process/unsupported-apis.ts`. */

import type { AnyNode } from 'acorn';
import { OPTIONAL_NAMES } from '../optional-apis';
import type { Editor } from './editor';
import { DESCRIBED, laterApis } from './later-apis';

/** Node.js does not promise its members with an underscore, so a test of one has a fallback. */
export const INTERNAL = new Set(JSON.stringify(DESCRIBED).match(/\b_[a-z]\w*/g));

export const isUnsupported = (name: string) =>
  OPTIONAL_NAMES.has(name) || laterApis().optional.includes(name);

export function isUnsupportedGlobal(name: string): boolean {
  if (!isUnsupported(name)) return false;
  const lists = [DESCRIBED.global.members, laterApis().members['global']];
  return lists.some((each = {}) => Object.values(each).join(' ').split(' ').includes(name));
}

type Close = (() => void) | undefined;

const probe = (editor: Editor, { start, end }: AnyNode, name: string, args: string) =>
  editor.wrap(start, end, `$sim.unsupported.${name}((`, `), ${args})`);

const textOf = (editor: Editor, { start, end }: AnyNode) => editor.code.slice(start, end);

const isUnsupportedLiteral = (node?: AnyNode) =>
  node?.type === 'Literal' && isUnsupported(String(node.value));

/** Returns the object and the key of a test such as `key in object`, if `node` has the object. */
function membershipTest(editor: Editor, node: AnyNode, parent: AnyNode): (AnyNode | undefined)[] {
  if (parent.type === 'BinaryExpression')
    return parent.operator === 'in' && parent.right === node ? [node, parent.left] : [];
  if (parent.type !== 'CallExpression' || parent.callee.type !== 'MemberExpression') return [];
  const {
    callee,
    arguments: [first, second],
  } = parent;
  if (!isUnsupportedLiteral(second ?? first)) return [];
  const name = textOf(editor, callee);
  if (node === callee) return /^[\w$.]+\.hasOwnProperty$/.test(name) ? [callee.object, first] : [];
  return node === first && /(hasOwn|Reflect\.has|hasOwnProperty\.call)$/.test(name)
    ? [first, second]
    : [];
}

/** Hides an unsupported API from a test that does not read it. */
export function rewriteUnsupportedTest(
  editor: Editor,
  node: AnyNode,
  parent: AnyNode,
  isInPackage: (node: AnyNode) => boolean,
): Close {
  const [object, key] = membershipTest(editor, node, parent);
  if (!object || !key) return undefined;
  const mayBeUnsupported =
    isUnsupportedLiteral(key) || (key.type === 'Identifier' && isInPackage(node));
  return mayBeUnsupported ? probe(editor, object, 'optionalIn', textOf(editor, key)) : undefined;
}

/** Whether the code throws if the value of `node` is undefined. */
function needsValue(editor: Editor, node: AnyNode, parent: AnyNode): boolean {
  switch (parent.type) {
    case 'NewExpression':
    case 'CallExpression':
      return parent.callee === node || /promisify\d*$/.test(textOf(editor, parent.callee));
    case 'MemberExpression':
      return parent.object === node;
    case 'ClassDeclaration':
    case 'ClassExpression':
      return parent.superClass === node;
    case 'BinaryExpression':
      return parent.operator === 'instanceof' && parent.right === node;
    // TypeScript calls an import as `(0, fs.glob)()`.
    case 'SequenceExpression':
      return editor.code.startsWith(')(', node.end);
    default:
      return false;
  }
}

/** Gives a stand-in to code that has no fallback, and makes room for a polyfill. */
export function rewriteUnsupportedUse(
  editor: Editor,
  node: AnyNode,
  parent: AnyNode,
  { key, isCaught, isInPackage }: { key: string; isCaught: boolean; isInPackage: boolean },
): Close {
  // Wrapping part of an optional chain would end the chain early.
  if (editor.code.slice(node.start, node.end + 2).includes('?.')) return undefined;
  const args = `"${key}", ${String(isCaught && isInPackage)}`;
  if (node.type === 'MemberExpression') {
    if (/^ (\?\?|\|\|)=/.test(editor.code.slice(node.end, node.end + 4)))
      return probe(editor, node.object, 'vacated', `"${key}"`);
    if (parent.type === 'CallExpression' && parent.callee === node)
      return probe(editor, node.object, 'requiredIn', args);
  }
  // The engine quotes compiled code in errors such as "state.locks.add is not a function".
  const isQuoted = parent.type === 'MemberExpression' && !isInPackage && !isUnsupportedGlobal(key);
  if (isQuoted || !needsValue(editor, node, parent)) return undefined;
  return editor.wrap(node.start, node.end, '(', ` ?? $sim.unsupported.required(${args}))`);
}
