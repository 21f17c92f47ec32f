/** What scenario files may say of a cluster, and nobody can of a real one. */

import { isLeaf, type Path, type Problem, type Tree } from '../scenario/yaml/document';
import { isMap } from '../scenario/yaml/preset';

const COMES_AND_GOES = 'nodes of a real cluster come and go: `serve` starts each';
const LOSES_DATA = 'loses what was acknowledged: it is there to show that in simulations';

/** Why each is refused; a value after the path where only that one is. */
const REFUSED: readonly (readonly [path: string, reason: string, value?: string])[] = [
  ['cluster.nodes', COMES_AND_GOES],
  ['cluster.start', COMES_AND_GOES],
  ['cluster.starts', COMES_AND_GOES],
  ['cluster.later', COMES_AND_GOES],
  ['cluster.coordinator', 'the node that a client asks coordinates'],
  ['cluster.order', 'nothing orders what happens at the same time in a real cluster'],
  ['cluster.membership.introducers', '`serve --join` says whom to ask'],
  ['cluster.ring.policy', 'nodes become owners as they join'],
  ['cluster.ring.preset', 'give what is to differ, key by key'],
  ['cluster.ring.ties', LOSES_DATA, 'arrival'],
  ['cluster.storage.kind', 'a node that starts again would have lost all', 'memory'],
  ['cluster.storage.checksum', LOSES_DATA, 'false'],
  ['cluster.storage.renameBeforeTruncate', LOSES_DATA, 'false'],
  ['cluster.replication.ties', LOSES_DATA, 'arrival'],
  ['cluster.replication.forgetUnheard', LOSES_DATA, 'true'],
  ['cluster.replication.dedupe', LOSES_DATA, 'false'],
  ['cluster.replication.rebalance', LOSES_DATA, 'false'],
  ['cluster.replication.hints.countTowardW', LOSES_DATA, 'true'],
];

/** What is wrong with a file for a real node, whatever its values are. */
export function simulatedOnly(tree: Tree): readonly Problem[] {
  const others = isMap(tree) ? Object.keys(tree).filter((key) => key !== 'cluster') : [];
  const ring = at(tree, ['cluster', 'ring']);
  return [
    ...others.map((key) => ({
      path: [key],
      isOfKey: true,
      text: 'belongs to simulations: a real node has `cluster` only',
    })),
    ...(isLeaf(ring)
      ? [{ path: ['cluster', 'ring'], text: 'needs a map of what is to differ' }]
      : []),
    ...REFUSED.flatMap(([name, text, value]) => {
      const path = name.split('.');
      const found = at(tree, path);
      const isRefused =
        found !== undefined && (value === undefined || (isLeaf(found) && found() === value));
      return isRefused ? [{ path, isOfKey: value === undefined, text }] : [];
    }),
  ];
}

function at(tree: Tree, path: Path): Tree {
  return path.reduce<Tree>((found, key) => (isMap(found) ? found[key] : undefined), tree);
}
