/** Rejects scenario keys and values that are not allowed in the config file of a real node. */

import { isLeaf, type Path, type Problem, type Tree } from '../scenario/yaml/document';
import { isMap } from '../scenario/yaml/preset';

const COMES_AND_GOES = 'applies only to simulations; start each real node with `serve`';
const LOSES_DATA = 'this value can lose acknowledged writes, so it is allowed only in simulations';

/** If an entry has a value, only that value is rejected; otherwise the key is. */
const REFUSED: readonly (readonly [path: string, reason: string, value?: string])[] = [
  ['cluster.nodes', COMES_AND_GOES],
  ['cluster.start', COMES_AND_GOES],
  ['cluster.starts', COMES_AND_GOES],
  ['cluster.later', COMES_AND_GOES],
  [
    'cluster.coordinator',
    'applies only to simulations; the node that receives a request coordinates it',
  ],
  ['cluster.order', 'applies only to simulations; remove it'],
  ['cluster.membership.introducers', 'applies only to simulations; use `serve --join`'],
  [
    'cluster.membership.incarnations',
    'applies only to simulations; real nodes use their boot count',
    'clock',
  ],
  ['cluster.ring.policy', 'applies only to simulations; real nodes become owners when they join'],
  ['cluster.ring.preset', 'applies only to simulations; set the ring keys individually'],
  ['cluster.ring.ties', LOSES_DATA, 'arrival'],
  ['cluster.storage.kind', 'memory storage loses all data on restart; use log', 'memory'],
  ['cluster.storage.checksum', LOSES_DATA, 'false'],
  ['cluster.storage.renameBeforeTruncate', LOSES_DATA, 'false'],
  ['cluster.replication.ties', LOSES_DATA, 'arrival'],
  ['cluster.replication.forgetUnheard', LOSES_DATA, 'true'],
  ['cluster.replication.dedupe', LOSES_DATA, 'false'],
  ['cluster.replication.rebalance', LOSES_DATA, 'false'],
  ['cluster.replication.hints.countTowardW', LOSES_DATA, 'true'],
];

/** Runs before schema validation, so the tree may have any structure. */
export function simulatedOnly(tree: Tree): readonly Problem[] {
  const others = isMap(tree) ? Object.keys(tree).filter((key) => key !== 'cluster') : [];
  const ring = at(tree, ['cluster', 'ring']);
  return [
    ...others.map((key) => ({
      path: [key],
      isOfKey: true,
      text: 'is not allowed in a config file; the only top-level key is `cluster`',
    })),
    ...(isLeaf(ring)
      ? [{ path: ['cluster', 'ring'], text: 'must be a map of the ring settings to override' }]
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
