/** Rewrites the imports that remain in a bundle: those of built-in and of missing modules. */

import { isBuiltin } from 'node:module';
import type { AnyNode, ImportDeclaration } from 'acorn';
import type { Editor } from './editor';
import { isReference } from './module-variables';

export const TYPESCRIPT = /\.[cm]?tsx?$/i;

export class ExternalImports {
  /** The assignments that read each file's imports, as an ES module does before it runs. */
  readonly statements = new Map<string, string[]>();
  /** The expression for each import that is read on every use. Names are unique in a bundle. */
  private readonly live = new Map<string, string>();

  constructor(private readonly editor: Editor) {}

  /** @param isCommonJs whether `tsc` would compile the file to CommonJS, which sees later patches */
  add({ source, specifiers }: ImportDeclaration, file: string, isCommonJs: boolean): void {
    const name = String(source.value);
    const quoted = JSON.stringify(source.value);
    // What TypeScript takes from a missing module is a type, unless the program reads it.
    const isLive = isBuiltin(name) ? isCommonJs : TYPESCRIPT.test(file) && !/^ringsim\b/.test(name);
    for (const each of specifiers) {
      const member =
        'imported' in each
          ? 'name' in each.imported
            ? each.imported.name
            : each.imported.value
          : 'default';
      const key = each.type === 'ImportNamespaceSpecifier' ? '' : `[${JSON.stringify(member)}]`;
      const statement = `${each.local.name} = $sim.import(${quoted})${key}`;
      if (isLive && member !== 'default')
        this.live.set(each.local.name, `(0, require(${quoted})${key})`);
      else this.statements.set(file, [...(this.statements.get(file) ?? []), statement]);
    }
  }

  rewrite(node: AnyNode, parent: AnyNode | undefined): void {
    if (!isReference(node, parent) || !this.live.has(node.name)) return;
    const key = parent?.type === 'Property' && parent.shorthand ? `${node.name}: ` : '';
    this.editor.replace(node, key + this.live.get(node.name)!);
  }
}
