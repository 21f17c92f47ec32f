/** Makes the user's functions report which module variables they use. See `VariableWatch`. */

import type { AnyNode, Identifier } from 'acorn';
import { NAME_HELPER } from './function-names';

export function childrenOf(node: AnyNode): AnyNode[] {
  const isNamed = 'computed' in node && !node.computed;
  return Object.entries(node)
    .flatMap(([key, value]: [string, unknown]) =>
      isNamed && (key === 'key' || key === 'property') ? [] : value,
    )
    .filter((value): value is AnyNode => 'type' in Object(value));
}

/** Whether a statement has a top-level `await`. */
export function awaits(node: AnyNode): boolean {
  if (node.type === 'AwaitExpression' || ('await' in node && node.await)) return true;
  return !node.type.includes('Function') && childrenOf(node).some(awaits);
}

/** Whether a node names a variable, and not a property or a label. */
export function isReference(node: AnyNode, parent: AnyNode | undefined): node is Identifier {
  if (node.type !== 'Identifier' || parent === undefined || 'label' in parent) return false;
  const { computed, key, property } = parent as {
    computed?: boolean;
    key?: AnyNode;
    property?: AnyNode;
  };
  return computed === true || (key !== node && property !== node);
}

/** Leaves out nested functions. */
function namesIn(node: AnyNode): string[] {
  if (node.type === 'Identifier') return [node.name];
  return node.type.includes('Function') ? [] : childrenOf(node).flatMap(namesIn);
}

/** The bundler renames any local variable that would shadow one of a module. */
export class ModuleScope {
  readonly declared: Set<string>;
  private readonly used = new Set<string>();

  constructor(
    private readonly id: number,
    statements: readonly AnyNode[],
  ) {
    const patterns = statements.flatMap((each): AnyNode[] =>
      each.type === 'VariableDeclaration'
        ? each.declarations.map(({ id }) => id)
        : 'id' in each && each.id
          ? [each.id]
          : [],
    );
    this.declared = new Set(patterns.flatMap(namesIn));
    this.declared.delete(NAME_HELPER);
  }

  /** Returns the statement that starts a function with this body. */
  probe(body: AnyNode): string {
    const names = [...new Set(namesIn(body))].filter((name) => this.declared.has(name));
    for (const name of names) this.used.add(name);
    return names.length === 0 ? '' : `$sim.variables.use?.(${this.id}, ${JSON.stringify(names)});`;
  }

  /** Returns the statement that ends the module. */
  declaration(): string {
    return this.used.size === 0
      ? ''
      : `;$sim.variables.declare(${this.id}, () => ({ ${[...this.used].join()} }));`;
  }
}
