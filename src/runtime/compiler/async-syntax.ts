/** Rewrites the asynchronous syntax whose meaning esbuild would change when it lowers it. */

import type { AnyNode, Function as FunctionNode, ForOfStatement } from 'acorn';
import type { Editor } from './editor';
import { namingOf } from './function-names';

/** Makes the edits that precede a node's children, and returns those that follow them. */
export function rewriteAsync(
  editor: Editor,
  node: AnyNode,
  parent: AnyNode | undefined,
  enclosing: FunctionNode | undefined,
): (() => void)[] {
  const tag = (args: string) => editor.wrap(node.start, node.end, '$sim.tagAsync(', `, ${args})`);
  switch (node.type) {
    case 'FunctionExpression':
    case 'ArrowFunctionExpression':
      return node.async && !asyncMethod(parent) && !namingOf(parent)
        ? [tag(String(node.generator))]
        : [];
    case 'CallExpression': {
      // The tag goes around the call that names a function, where it cannot hide the name.
      const named = namingOf(node)?.target as Partial<FunctionNode> | undefined;
      return named?.async ? [tag(String(named.generator))] : [];
    }
    case 'MemberExpression': {
      // esbuild gives an async arrow function its `this` only if it uses that word.
      const { object, property, computed } = node;
      if (object.type !== 'Super' || enclosing?.type !== 'ArrowFunctionExpression') return [];
      if (computed) return [editor.wrap(property.start, property.end, '(this, ', ')')];
      editor.replace({ start: property.start - 1, end: property.start }, '');
      return [editor.wrap(property.start, property.end, '[(this, "', '")]')];
    }
    case 'YieldExpression':
      // esbuild passes the operand of every `yield*` to one helper, even in an ordinary generator.
      if (!node.delegate || !enclosing?.async) return [];
      return [editor.wrap(node.argument!.start, node.argument!.end, '$sim.delegate((', '))')];
    case 'ObjectExpression':
      return node.properties.flatMap(methodTag).map(tag);
    case 'ClassBody':
      for (const member of node.body) {
        const owner = 'static' in member && member.static ? 'this' : 'this.prototype';
        for (const args of methodTag(member))
          editor.insert(node.start + 1, `static { $sim.tagAsync(${owner}, ${args}) }`);
      }
      return [];
    case 'Program':
    case 'BlockStatement':
      for (const statements of editor.scopesOf(node)) {
        for (const each of statements) {
          if (each.type !== 'FunctionDeclaration' || !each.async) continue;
          const args = [each.id!.name, each.generator].join();
          editor.insert(statements[0]!.start, `$sim.tagAsync(${args});`);
        }
      }
      return [];
    case 'ReturnStatement':
      // An async generator awaits its result, which a surrounding `try` can observe.
      if (!node.argument || !enclosing?.async || !enclosing.generator) return [];
      return [editor.wrap(node.argument.start, node.argument.end, 'await (', ')')];
    default: {
      let loop: AnyNode = node;
      while (loop.type === 'LabeledStatement') loop = loop.body;
      if (loop.type !== 'ForOfStatement' || !loop.await) return [];
      return parent?.type === 'LabeledStatement' ? [] : rewriteForAwait(editor, node, loop);
    }
  }
}

function asyncMethod(node: AnyNode | undefined) {
  if (node?.type !== 'MethodDefinition' && (node?.type !== 'Property' || !node.method)) return;
  return (node.value as FunctionNode).async ? node : undefined;
}

/** Returns the last arguments of `tagAsync`, if a member is an async method with a public name. */
function methodTag(member: AnyNode): string[] {
  const method = asyncMethod(member);
  if (method === undefined || method.computed || method.key.type === 'PrivateIdentifier') return [];
  const { key, value } = method;
  const name = key.type === 'Literal' ? key.raw : JSON.stringify((key as { name: string }).name);
  return [[(value as FunctionNode).generator, name].join()];
}

/**
 * esbuild's version of the loop throws an old error again when it runs a second time. Here, the
 * original loop keeps its labels and bindings, but runs once for each item. See `AsyncLoop`.
 */
function rewriteForAwait(editor: Editor, labeled: AnyNode, { start, right }: ForOfStatement) {
  editor.replace({ start, end: start + 'for await'.length }, 'for');
  const close = `} catch ($error) { $loop.fail($error) }
    finally { try { if ($loop.mustClose) $loop.closed(await $loop.close()) } finally { $loop.rethrow() } }`;
  const open = 'for (const $loop = new $sim.AsyncLoop(); !$loop.isDone; ) try {';
  return [
    editor.wrap(labeled.start, labeled.end, open, close),
    editor.wrap(right.start, right.end, '$loop.take(await $loop.next($loop.iterator ?? (', ')))'),
  ];
}
