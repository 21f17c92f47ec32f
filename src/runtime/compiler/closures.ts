/**
 * Makes a library's code show the variables and private fields that outlive a call, which no
 * reflection can reach. See `SavedState`.
 */

import type { AnyNode } from 'acorn';
import { changesUnseen, targetsOf } from '../changed-objects';
import { SLOPPY_THIS } from '../sloppy-mode';
import type { Editor } from './editor';

/** The names that some code mentions, each with whether the code assigns to it. */
type Uses = Map<string, boolean>;

interface Scope {
  readonly node: AnyNode;
  /** Whether its code may run after that of the enclosing scope has returned. */
  readonly isDeferred: boolean;
  readonly declared: Set<string>;
  readonly uses: Uses;
  /** The uses in deferred scopes within this one. */
  readonly captures: Uses;
  opening: { text: string } | undefined;
}

const BLOCK = /^(Program|BlockStatement|StaticBlock|SwitchCase|ClassBody)$/;
/** The nodes that declare variables for their body. */
const HEAD = /Function|^For|^CatchClause$/;
const PATTERN = /Pattern$|^RestElement$/;
/** Exposing an object whose state cannot be saved makes every boot evaluate the libraries. */
const HIDDEN_STATE = 'new Date(0)';

function namesIn(node: AnyNode | null | undefined): string[] {
  if (!node) return [];
  if (node.type === 'Identifier') return [node.name];
  if (node.type === 'MemberExpression')
    return node.property.type === 'PrivateIdentifier' ? [`this.#${node.property.name}`] : [];
  return PATTERN.test(node.type) ? targetsOf(node).flatMap(namesIn) : [];
}

function note(uses: Uses, name: string, isAssigned: boolean): void {
  if (isAssigned || !uses.has(name)) uses.set(name, isAssigned);
}

/** Receives the nodes of the libraries, in the order of the text. */
export class Closures {
  private readonly scopes: Scope[] = [];

  constructor(private readonly editor: Editor) {}

  enter(node: AnyNode, parent: AnyNode | undefined): void {
    if (parent !== undefined) this.collect(node, parent);
    if (!BLOCK.test(node.type) && !HEAD.test(node.type)) return;
    const isDeferred = /Function|Class|Program/.test(node.type);
    const params = 'params' in node ? node.params : 'param' in node ? [node.param] : [];
    const declared = new Set(params.flatMap(namesIn));
    if (/^(Function|Class)/.test(node.type)) declared.add('this');
    if (node.type.startsWith('Function')) declared.add('arguments');
    const opening = BLOCK.test(node.type) ? this.reserve(node) : undefined;
    this.scopes.push({ node, isDeferred, declared, uses: new Map(), captures: new Map(), opening });
  }

  private collect(node: AnyNode, parent: AnyNode): void {
    const scope = this.scopes.at(-1)!;
    const { declared, uses } = scope;
    if (scope.node === parent && 'body' in parent && parent.body === node)
      scope.opening = this.reserve(node);
    if (changesUnseen(node)) this.scopes[0]!.declared.add(HIDDEN_STATE);
    if (node.type === 'Identifier') note(uses, node.name, false);
    else if (node.type === 'ThisExpression') note(uses, 'this', false);
    else if (node.type === 'PropertyDefinition' && node.key.type === 'PrivateIdentifier')
      declared.add(`this.#${node.key.name}`);
    else if (node.type === 'FunctionDeclaration' || node.type === 'ClassDeclaration')
      declared.add(node.id!.name);
    else if (node.type === 'VariableDeclaration') {
      const owner = this.scopes.findLast((each) => node.kind !== 'var' || each.isDeferred)!;
      for (const name of node.declarations.flatMap(({ id }) => namesIn(id)))
        owner.declared.add(name);
    } else if (!PATTERN.test(node.type))
      for (const name of targetsOf(node).flatMap(namesIn)) note(uses, name, true);
  }

  /** Returns an edit at the place where the body's code starts. */
  private reserve(body: AnyNode): { text: string } {
    if (body.type === 'SwitchCase')
      return this.editor.insert(body.consequent[0]?.start ?? body.end, '');
    if (body.type === 'StaticBlock') return this.editor.insert(body.end - 1, '');
    return this.editor.insert(body.start + Number(/^(Block|ClassBody)/.test(body.type)), '');
  }

  leave(node: AnyNode): void {
    if (this.scopes.at(-1)!.node !== node) return;
    const { isDeferred, declared, uses, captures, opening } = this.scopes.pop()!;
    const outer = this.scopes.at(-1);
    // The user's code can reach any top-level variable, and a field lives as long as its object.
    if (outer === undefined || node.type === 'ClassBody')
      for (const name of declared)
        if (name !== 'this' || uses.has(name)) note(captures, name, false);
    let calls = '';
    for (const [name, isAssigned] of captures) {
      if (declared.has(name))
        calls += `(() => ${name === 'this' ? SLOPPY_THIS : name}${isAssigned ? `, ($at) => ${name} = $at` : ''})`;
      else if (outer) note(outer.captures, name, isAssigned);
    }
    for (const [name, isAssigned] of uses)
      if (outer && !declared.has(name))
        note(isDeferred ? outer.captures : outer.uses, name, isAssigned);
    if (calls === '' || opening === undefined) return;
    const expose = `$sim.libraries.expose?.${calls}`;
    const body = HEAD.test(node.type) ? (node as { body: AnyNode }).body : node;
    if (node.type === 'ClassBody') opening.text = `#$own = ${expose}; static #$static = ${expose};`;
    else if (BLOCK.test(body.type)) opening.text = `${expose};`;
    else {
      opening.text = isDeferred ? `(${expose}, ` : `{${expose};`;
      this.editor.insert(body.end, isDeferred ? ')' : '}');
    }
  }
}
