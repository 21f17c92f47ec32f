/**
 * Moves each CommonJS module without `'use strict'` out of the bundle, which is strict, as is
 * everything nested in it. The module receives the bundle's variables that it uses as arguments.
 */

import type { AnyNode, Function as FunctionNode } from 'acorn';
import { PACKAGE_MARKER } from '../realm';
import { implicitGlobals, SLOPPY_THIS, strictDirectiveOf } from '../sloppy-mode';
import type { Editor } from './editor';
import { isReference } from './module-variables';

const USE_STRICT =
  /^(\s|(#!|\/\/).*\n|\/\*([^*]|\*(?!\/))*\*\/|(['"])[\w -]*\4;?)*['"]use strict['"]/;

/** The bundler's output cannot tell, because it also applies tsconfig.json to JavaScript. */
export function isSloppy(file: string, source: string): boolean {
  return !/\.(mjs|json|[cm]?tsx?)$/.test(file) && !USE_STRICT.test(source);
}

export class SloppyModules {
  /** The variables that the current module uses. Undefined outside such a module. */
  private used: Set<string> | undefined;

  /** @param variables those of the bundle's top level */
  constructor(
    private readonly editor: Editor,
    private readonly variables: ReadonlySet<string>,
  ) {}

  /** Precedes all other edits of a module's function, and returns the edit that follows them. */
  enter(node: AnyNode & FunctionNode, packageName: string): () => void {
    const used = (this.used = new Set<string>());
    const directive = strictDirectiveOf(node);
    if (directive) Object.assign(directive, { directive: undefined });
    const call = this.editor.insert(node.start, '');
    this.editor.moveOut(node.start);
    const head = this.editor.insert(node.start, '');
    // A statement ends the directives, among which the bundler may have put `'use strict'`.
    const globals = JSON.stringify([...new Set(implicitGlobals(node))]);
    this.editor.insert(node.body.start + 1, `$sim.declareGlobals(${globals});`);
    return () => {
      const name = `$sloppy${node.start}`;
      const names = [...used];
      // The bundler assigns the loader of a partly computed path only once the module has started.
      const values = names.map((each) =>
        /^glob(Require|Import)/.test(each) ? `($at) => ${each}($at)` : each,
      );
      call.text = `(...$load) { return ${name}(${values.join()})(...$load) }`;
      head.text = `function ${name}(${names.join()}) {${PACKAGE_MARKER}${packageName}\nreturn function `;
      this.editor.insert(node.end, '}');
      this.editor.moveOut(node.end);
      this.used = undefined;
    };
  }

  /** Precedes all other edits of a node. */
  rewrite(node: AnyNode, parent: AnyNode | undefined): void {
    if (this.used === undefined) return;
    if (node.type === 'ThisExpression') this.editor.replace(node, SLOPPY_THIS);
    else if (isReference(node, parent) && this.variables.has(node.name)) this.used.add(node.name);
    // Inserted statements would otherwise come first, and turn the directive into a string.
    else if (strictDirectiveOf(node))
      this.editor.insert((node as FunctionNode).body.start + 1, `'use strict';`);
  }
}
