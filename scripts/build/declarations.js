/** Deletes the declaration files that no entry point of the package refers to. */

const { readdirSync, rmSync } = require('node:fs');
const { resolve } = require('node:path');
const ts = require('typescript');
const { exports: entries } = require('../../package.json');

const roots = Object.values(entries).flatMap(({ types }) => types ?? []);
const program = ts.createProgram(roots, { module: ts.ModuleKind.Node20, noLib: true });
for (const name of readdirSync('types', { recursive: true })) {
  const file = resolve('types', name);
  if (name.endsWith('.d.ts') && program.getSourceFile(file) === undefined) rmSync(file);
}
