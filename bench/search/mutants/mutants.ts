/** Samples mutants of the node's code, and compiles them behind switches. */

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import ts from 'typescript';
import type { Area } from './subjects';

const SAMPLE_SIZE = 30;
/** Deleting these would break the syntax, or change only what the checks can observe. */
const KEPT_CALLS = /^(super|invariant|recordEvent)\(/;

export interface Mutant {
  readonly file: string;
  readonly line: number;
  readonly change: 'delete' | 'negate';
  /** The statement or the condition, and its offset in the file. */
  readonly code: string;
  readonly start: number;
}

/** Lists the deletion of each call, assignment and `if`, and the negation of each `if`, in functions. */
export function mutantsOf(file: string, text: string): Mutant[] {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const mutants: Mutant[] = [];
  const add = (change: Mutant['change'], node: ts.Node) => {
    const code = node.getText();
    const start = node.getStart();
    if (KEPT_CALLS.test(code) || !ts.findAncestor(node, ts.isFunctionLike)) return;
    const line = source.getLineAndCharacterOfPosition(start).line + 1;
    mutants.push({ file, line, change, code, start });
  };
  const visit = (node: ts.Node) => {
    if (ts.isExpressionStatement(node) || ts.isIfStatement(node)) add('delete', node);
    if (ts.isIfStatement(node)) add('negate', node.expression);
    node.forEachChild(visit);
  };
  visit(source);
  return mutants;
}

/** Ranks mutants by a hash of their text, so that edits elsewhere leave a sample as it is. */
export function sampleMutants(areas: readonly Area[], seed: string): Mutant[] {
  return areas.flatMap(({ name: area, directory, includes }) => {
    const ranked = new Map<string, Mutant>();
    for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
      if (!name.endsWith('.ts') || !includes(name)) continue;
      const file = `${directory}/${name}`;
      for (const mutant of mutantsOf(file, readFileSync(file, 'utf8'))) {
        // The published samples were ranked with this prefix.
        let rank = `${seed} src/node/${area}/${name} ${mutant.code}`;
        do rank = createHash('sha256').update(rank).digest('hex');
        while (ranked.has(rank));
        ranked.set(rank, mutant);
      }
    }
    const first = [...ranked.keys()].sort().slice(0, SAMPLE_SIZE / areas.length);
    return first.map((rank) => ranked.get(rank)!);
  });
}

/** Rewrites a file so that mutant `i` applies whenever the global `isMutated(i)` returns true. */
export function withSwitches(file: string, text: string, mutants: readonly Mutant[]): string {
  const insertions = mutants.flatMap((mutant, i): [number, string][] => {
    if (mutant.file !== file) return [];
    const { change, start, code } = mutant;
    const isDeleted = change === 'delete';
    return [
      [start, isDeleted ? `{ if (!isMutated(${i})) ` : `isMutated(${i}) === !(`],
      [start + code.length, isDeleted ? ' }' : ')'],
    ];
  });
  return insertions
    .sort(([a], [b]) => b - a)
    .reduce((rest, [at, added]) => rest.slice(0, at) + added + rest.slice(at), text);
}
