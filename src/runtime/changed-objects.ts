/** Finds the objects that code changes, for the compiler and for `new Function`. */

import type { AnyNode } from 'acorn';

/** Returns the expressions whose properties a node assigns, defines or deletes. */
export function changedObjects(node: AnyNode): AnyNode[] {
  return targetsOf(node).flatMap((target) =>
    target?.type === 'MemberExpression' && target.object.type !== 'Super' ? target.object : [],
  );
}

/** Whether a node changes an object that `changedObjects` has no expression for. */
export function changesUnseen(node: AnyNode): boolean {
  return targetsOf(node).some(
    (target) =>
      target?.type === 'ChainExpression' ||
      (target?.type === 'MemberExpression' && target.object.type === 'Super'),
  );
}

/** Returns what a node assigns to or deletes. */
export function targetsOf(node: AnyNode): (AnyNode | null)[] {
  switch (node.type) {
    case 'AssignmentExpression':
    case 'AssignmentPattern':
    case 'ForInStatement':
    case 'ForOfStatement':
      return [node.left];
    case 'UnaryExpression': {
      const target =
        node.argument.type === 'ChainExpression' ? node.argument.expression : undefined;
      // Wrapping the object in `a?.b.c` would end the chain early.
      return node.operator === 'delete' ? [target?.optional ? target : node.argument] : [];
    }
    case 'UpdateExpression':
    case 'RestElement':
      return [node.argument];
    case 'ArrayPattern':
      return node.elements;
    case 'ObjectPattern':
      return node.properties.map((each) => ('value' in each ? each.value : null));
    case 'MemberExpression':
      return 'name' in node.property && /^__define[GS]etter__$/.test(node.property.name)
        ? [node]
        : [];
    default:
      return [];
  }
}
