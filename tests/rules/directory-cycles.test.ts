import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { ROOT } from '../support/cli-program';

type Graph = Map<string, Set<string>>;

/** Maps each directory of src to the sibling directories that it imports from, at any depth. */
function siblingImports(): Graph {
  const graph: Graph = new Map();
  for (const file of readdirSync(join(ROOT, 'src'), { recursive: true, encoding: 'utf8' })) {
    if (!file.endsWith('.ts')) continue;
    const text = readFileSync(join(ROOT, 'src', file), 'utf8');
    const from = file.split('/').slice(0, -1);
    for (const [, path] of text.matchAll(/(?:from |import\()'(\.\.\/[^']*)'/g)) {
      const to = posix.join(...from, path!, '..').split('/');
      const depth = from.findIndex((name, i) => name !== to[i]);
      if (depth < 0 || depth >= to.length) continue;
      const [importer, imported] = [from, to].map((names) => names.slice(0, depth + 1).join('/'));
      graph.set(importer!, (graph.get(importer!) ?? new Set<string>()).add(imported!));
    }
  }
  return graph;
}

function reachableFrom(graph: Graph, start: string): Set<string> {
  const reached = new Set(graph.get(start));
  for (const directory of reached) for (const next of graph.get(directory) ?? []) reached.add(next);
  return reached;
}

test('no directories of src import each other in a cycle', () => {
  const graph = siblingImports();
  expect(graph.get('hash-table/repair')).toContain('hash-table/replica');
  expect([...graph.keys()].filter((each) => reachableFrom(graph, each).has(each))).toEqual([]);
});
