/** Makes the user's code report the outcome of each decision. These probes spend no steps. */

import type { AnyNode } from 'acorn';
import type { Branch } from '../process-types';
import type { UserSource } from './differences';
import type { Editor } from './editor';
import { childrenOf } from './module-variables';

/** The engine's errors show the operands of these, but not those of a call or of `?:`. */
const QUOTED_WHOLE = /^(Member|Chain|Logical|Binary|Unary|Sequence|Array)Expression$|^TemplateLit/;

export class Branches {
  readonly found: Branch[] = [];
  /**
   * The code that an error may quote, as in "(a || b).run is not a function". A probe there would
   * change the message, and with it the run.
   */
  private readonly quoted = new Set<AnyNode | null | undefined>();

  constructor(
    private readonly editor: Editor,
    private readonly sourceOf: (node: AnyNode) => UserSource | undefined,
  ) {}

  /** Makes the edit that precedes all others of `node`, and returns the one that follows them. */
  rewrite(node: AnyNode, parent: AnyNode): (() => void) | undefined {
    const source = this.sourceOf(node);
    if (source === undefined) return undefined;
    this.quoted.add(quotedBy(node));
    if (this.quoted.has(node) && QUOTED_WHOLE.test(node.type))
      for (const child of childrenOf(node)) this.quoted.add(child);
    if (node.type === 'SwitchCase') {
      const [first] = node.consequent;
      this.editor.insert(first?.start ?? node.end, `${this.taken('case', source, first)};`);
    }
    switch (parent.type) {
      case 'CatchClause':
        // The bundler maps only the block, and adds a `catch` of its own for `using`.
        if (node === parent.body && source.rest.startsWith('{'))
          this.editor.insert(node.start + 1, `${this.taken('catch', source, node)};`);
        return undefined;
      case 'IfStatement':
      case 'ConditionalExpression': {
        if (node !== parent.test) return undefined;
        const kind = parent.type === 'IfStatement' ? 'if' : '?:';
        return this.decide(node, kind, source, parent.consequent, parent.alternate);
      }
      case 'LogicalExpression': {
        if (node !== parent.left || this.quoted.has(parent)) return undefined;
        // The right operand tells the operators of a chain apart.
        const right = this.sourceOf(parent.right);
        if (right === undefined || isGenerated(right, source)) return undefined;
        return this.decide(node, parent.operator, right, parent.right);
      }
      case 'AssignmentExpression':
      case 'AssignmentPattern': {
        const isConditional = !('operator' in parent) || /^(&&|\|\||\?\?)=/.test(parent.operator);
        if (!isConditional || node !== parent.right || this.quoted.has(node)) return undefined;
        const probe = this.taken('default', source, node);
        return this.editor.wrap(node.start, node.end, `(${probe}, `, ')');
      }
      default:
        return undefined;
    }
  }

  /** Wraps the value that decides between two branches, which get consecutive indexes. */
  private decide(
    test: AnyNode,
    kind: Branch['kind'],
    source: UserSource,
    taken: AnyNode,
    other?: AnyNode | null,
  ): () => void {
    const { line } = this.sourceOf(test)!;
    const index = this.add(kind, source, true, taken, line);
    this.add(kind, source, false, other, line);
    const probe = kind === '||' ? 'unless' : kind === '??' ? 'whenNullish' : 'when';
    return this.editor.wrap(test.start, test.end, `$sim.${probe}(${index}, (`, '))');
  }

  private taken(kind: Branch['kind'], source: UserSource, target: AnyNode | undefined): string {
    return `$sim.taken(${this.add(kind, source, true, target)})`;
  }

  private add(
    kind: Branch['kind'],
    { file, line, column }: UserSource,
    isTaken: boolean,
    target: AnyNode | null | undefined,
    testLine = line,
  ): number {
    const first = target?.type === 'BlockStatement' ? target.body[0] : target;
    const targetLine = first ? this.sourceOf(first)?.line : undefined;
    const branch = { file, line, column, kind, isTaken, ...(testLine !== line && { testLine }) };
    return this.found.push(targetLine === undefined ? branch : { ...branch, targetLine }) - 1;
  }
}

/** The code that the bundler writes for an `enum` or a `namespace` has one position. */
function isGenerated(a: UserSource, b: UserSource): boolean {
  return a.line === b.line && a.column === b.column;
}

/** Returns the child that is called, iterated or destructured. */
function quotedBy(node: AnyNode): AnyNode | null | undefined {
  switch (node.type) {
    case 'CallExpression':
    case 'NewExpression':
      return node.callee;
    case 'TaggedTemplateExpression':
      return node.tag;
    case 'ForOfStatement':
      return node.right;
    case 'SpreadElement':
      return node.argument;
    case 'YieldExpression':
      return node.delegate ? node.argument : undefined;
    case 'VariableDeclarator':
      return node.id.type === 'Identifier' ? undefined : node.init;
    case 'AssignmentExpression':
    case 'AssignmentPattern':
      return node.left.type.endsWith('Pattern') ? node.right : undefined;
    default:
      return undefined;
  }
}
