/**
 * The bundler renames variables, and restores the name of every function and class with a call of
 * `__name`. Most of those calls change nothing, and they are too slow for a plug-in that boots
 * thousands of times a second, so this removes them wherever syntax can give the same name.
 *
 * Some async functions, such as methods with private or computed names, lack the `AsyncFunction`
 * tag or a `name`.
 */

import type { AnyNode, Literal } from 'acorn';
import type { UserSource } from './differences';
import type { Editor } from './editor';

export const NAME_HELPER = '__name';

/** Returns the arguments of a call of the helper, or of a statement that is one. */
export function namingOf(node: AnyNode | undefined): { target: AnyNode; name: string } | undefined {
  if (node?.type === 'ExpressionStatement') return namingOf(node.expression);
  if (node?.type !== 'CallExpression' || identifierOf(node.callee) !== NAME_HELPER) return;
  return { target: node.arguments[0]!, name: (node.arguments[1] as Literal).value as string };
}

function identifierOf(node: AnyNode | null | undefined): string | undefined {
  return node?.type === 'Identifier' ? node.name : undefined;
}

function functionsIn(statements: readonly AnyNode[]): Set<string | undefined> {
  return new Set(
    statements.map((each) => (each.type === 'FunctionDeclaration' ? each.id?.name : undefined)),
  );
}

export class FunctionNames {
  /** The nodes that the editor must leave out. */
  readonly removed = new Set<AnyNode>();
  /** A module that is evaluated on demand declares its functions here, but names them itself. */
  private topLevel = functionsIn([]);

  constructor(
    private readonly editor: Editor,
    private readonly sourceOf: (node: AnyNode) => UserSource | undefined,
  ) {}

  /** Makes the edits that precede a node's children, and returns those that follow them. */
  rewrite(node: AnyNode, parent: AnyNode | undefined): (() => void)[] {
    if (node.type === 'Program') this.topLevel = functionsIn(node.body);
    if (node.type === 'Program' || node.type === 'BlockStatement')
      for (const statements of this.editor.scopesOf(node)) this.nameDeclarations(statements);
    if (node.type === 'ClassDeclaration' || node.type === 'ClassExpression') {
      const id = identifierOf(
        node.id ?? (parent?.type === 'VariableDeclarator' ? parent.id : null),
      );
      const [first] = node.body.body;
      if (id && first?.type === 'StaticBlock' && namingOf(first.body[0])?.name === id)
        this.removed.add(first);
    }
    if (parent?.type === 'AssignmentPattern' && 'id' in node && !node.id)
      return this.nameDefault(node, parent.left);
    const { target, name } = (node.type === 'CallExpression' ? namingOf(node) : undefined) ?? {};
    if (target?.type !== 'FunctionExpression' && target?.type !== 'ArrowFunctionExpression')
      return [];
    if (target.id && target.id.name !== name) return [];
    // An anonymous function takes the name of its property.
    const { editor } = this;
    const key = JSON.stringify(name);
    editor.replace({ start: node.start, end: target.start }, `({ ${key}: `);
    return [editor.replace.bind(editor, { start: target.end, end: node.end }, ` })[${key}]`)];
  }

  /** The bundler leaves a parameter's default to be named by its position, which any probe changes. */
  private nameDefault({ start, end }: AnyNode, parameter: AnyNode): (() => void)[] {
    if (parameter.type !== 'Identifier') return [];
    // The bundler appends a number to a variable that shadows another.
    const [written = ''] = /^[\p{ID_Continue}$]+/u.exec(this.sourceOf(parameter)?.rest ?? '') ?? [];
    const name = written && parameter.name.startsWith(written) ? written : parameter.name;
    return [this.editor.wrap(start, end, `({ "${name}": `, ` })["${name}"]`)];
  }

  /** A function can be used before its declaration, so it gets its name when the block starts. */
  private nameDeclarations(statements: readonly AnyNode[]): void {
    const local = functionsIn(statements);
    for (const each of statements) {
      const { target, name } = namingOf(each) ?? {};
      const variable = identifierOf(target);
      if (variable === undefined || !(local.has(variable) || this.topLevel.has(variable))) continue;
      this.removed.add(each);
      if (variable !== name)
        this.editor.insert(statements[0]!.start, `$sim.named(${variable}, "${name}");`);
    }
  }
}
