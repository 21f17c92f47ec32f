/**
 * Names the user's function at each position of the bundle, for stack traces. The engine's names
 * would not do: they differ between its versions, and the body of a lowered async function has none.
 */

import type { AnyNode, Class } from 'acorn';
import type { UserSource } from './differences';
import { namingOf } from './function-names';

export class FunctionRanges {
  /** Each name applies from its offset to the next. It is empty if there is none. */
  readonly starts: [offset: number, name: string][] = [];
  /** For each site with an `await`, the function that waits there. */
  readonly awaiters: Record<number, string> = {};
  private readonly methods = new Map<AnyNode, string>();
  private current = '';

  constructor(private readonly sourceOf: (node: AnyNode) => UserSource | undefined) {}

  /** Precedes the children of `node`, and returns what must follow them. */
  enter(node: AnyNode, parent: AnyNode): (() => void) | undefined {
    if (node.type === 'ClassDeclaration' || node.type === 'ClassExpression')
      this.nameMethods(node, parent);
    if (!node.type.includes('Function') || this.sourceOf(node) === undefined) return undefined;
    const outer = this.current;
    this.starts.push([node.start, (this.current = this.nameOf(node, parent))]);
    return () => void this.starts.push([node.end, (this.current = outer)]);
  }

  noteAwait(site: number): void {
    this.awaiters[site] ??= this.current;
  }

  private nameMethods({ id, body }: Class, parent: AnyNode): void {
    const owner = this.written(id ?? ('id' in parent ? parent.id : undefined));
    for (const member of body.body) {
      if (member.type !== 'MethodDefinition' || owner === '' || member.computed) continue;
      const name = `${owner}.${this.written(member.key)}`;
      this.methods.set(member.value, member.kind === 'constructor' ? `new ${owner}` : name);
    }
  }

  private nameOf(node: AnyNode, parent: AnyNode): string {
    const known = this.methods.get(node) ?? namingOf(parent)?.name;
    if (known !== undefined) return known;
    if ('id' in node && node.id) return this.written(node.id);
    if ('key' in parent && 'computed' in parent)
      return parent.computed ? '' : this.written(parent.key);
    const target = parent.type === 'AssignmentExpression' ? parent.left : undefined;
    const isProperty = target?.type === 'MemberExpression' && !target.computed;
    return isProperty ? this.written(target.property) : '';
  }

  /** Returns an identifier without the number or the underscore that the bundler may have added. */
  private written(node: AnyNode | null | undefined): string {
    if (node?.type === 'PrivateIdentifier') return `#${node.name}`;
    if (node?.type !== 'Identifier') return '';
    const [word] = /^[\p{ID_Continue}$]+/u.exec(this.sourceOf(node)?.rest ?? '') ?? [];
    return word !== undefined && node.name.includes(word) ? word : node.name;
  }
}
