/**
 * Keeps code without `'use strict'` inside its process. The engine gives such code its own global
 * object in two ways: as `this`, and as the home of an undeclared variable.
 *
 * Unlike in Node.js, an undeclared variable is `undefined` from the start of the module that
 * assigns it, and after `delete`. `with` ignores properties named `require`, `__dirname`,
 * `__filename` and `undefined`.
 */

import type { AnyNode } from 'acorn';
import { targetsOf } from './changed-objects';

/** Starts a script that is not strict as a whole. */
export const SLOPPY_PROLOGUE = 'const $outer = this;';
export const SLOPPY_THIS = '(this === $outer ? $global : this)';

/** Returns the `'use strict'` of a function. */
export function strictDirectiveOf(node: AnyNode): AnyNode | undefined {
  const body = node.type.includes('Function') ? (node as { body: AnyNode }).body : undefined;
  if (body?.type !== 'BlockStatement') return undefined;
  return body.body.find((each) => 'directive' in each && each.directive === 'use strict');
}

function variablesIn(node: AnyNode | null | undefined): string[] {
  if (node?.type === 'Identifier') return [node.name];
  return node && /Pattern$|^RestElement$/.test(node.type)
    ? targetsOf(node).flatMap(variablesIn)
    : [];
}

/** Returns the names that a statement declares. */
function declaredBy(node: AnyNode): string[] {
  if (node.type === 'VariableDeclaration')
    return node.declarations.flatMap(({ id }) => variablesIn(id));
  return node.type.endsWith('Declaration') && 'id' in node ? variablesIn(node.id) : [];
}

/**
 * Returns the variables that sloppy code assigns without declaring them.
 * @param hoisted collects the `var` declarations of the enclosing function
 */
export function implicitGlobals(node: AnyNode, hoisted = new Set<string>()): string[] {
  if (node.type === 'ClassBody' || strictDirectiveOf(node)) return [];
  const isScope = node.type === 'Program' || node.type.includes('Function');
  const vars = isScope ? new Set<string>() : hoisted;
  if ('kind' in node && node.kind === 'var') for (const name of declaredBy(node)) vars.add(name);
  const children = (Object.values(node).flat() as AnyNode[]).filter(
    (each) => 'type' in Object(each),
  );
  const reads = 'operator' in node && node.operator !== '=';
  const assigned = reads ? [] : targetsOf(node).flatMap(variablesIn);
  const found = [...assigned, ...children.flatMap((child) => implicitGlobals(child, vars))];
  if (found.length === 0) return found;
  const params = 'params' in node ? [node.id, ...node.params] : 'param' in node ? [node.param] : [];
  const declared = [...children.flatMap(declaredBy), ...params.flatMap(variablesIn)];
  return found.filter((name) => !declared.includes(name) && !vars.has(name));
}
