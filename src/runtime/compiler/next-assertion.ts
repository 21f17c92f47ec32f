/** Finds the assertion that a function skips if a promise never settles. */

import type { AnyNode, CallExpression, Function as FunctionNode } from 'acorn';

/** The bundler adds digits to a name. `fail`, `ifError` and `false` mark code that need not run. */
const ASSERTION = /^(assert\d*(\.(?!fail|ifError)\w+)*|(\w+\.)?(always|increasing)\d*)\((?!false)/;

/** Returns the first assertion of a function, if it is the callback of a promise's `then`. */
export function assertionOfCallback(
  code: string,
  node: AnyNode,
  parent: AnyNode,
): CallExpression | undefined {
  if (!('params' in node && 'callee' in parent) || parent.arguments[0] !== node) return undefined;
  return code.endsWith('.then', parent.callee.end)
    ? nextAssertion(code, parent.callee, node)
    : undefined;
}

/** Ignores assertions in branches and loops, because an idle worker also waits before those. */
export function nextAssertion(
  code: string,
  awaited: AnyNode,
  enclosing: FunctionNode | undefined,
): CallExpression | undefined {
  if (enclosing === undefined || enclosing.generator) return undefined;
  return unconditionalCalls(enclosing.body).find(
    ({ start, end }) => end > awaited.end && ASSERTION.test(code.slice(start, end)),
  );
}

function unconditionalCalls(node: AnyNode): CallExpression[] {
  if (node.type === 'BlockStatement') return node.body.flatMap(unconditionalCalls);
  if (node.type === 'TryStatement') return unconditionalCalls(node.block);
  if (node.type === 'ExpressionStatement') return unconditionalCalls(node.expression);
  return node.type === 'CallExpression' ? [node] : [];
}
