/** Finds the assertion that a function skips if one of its `await`s never ends. */

import type { AnyNode, CallExpression, Function as FunctionNode } from 'acorn';

/** The bundler adds digits to a name. `fail`, `ifError` and `false` mark code that need not run. */
const ASSERTION = /^(assert\d*(\.(?!fail|ifError)\w+)*|(\w+\.)?(always|increasing)\d*)\((?!false)/;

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
