/** Rejects scenario keys and values that are not allowed in the config file of a real node. */

import { isLeaf, type Problem, type Tree } from '../../scenario/formats/yaml/document';
import { isMap, valueAt } from '../../scenario/formats/yaml/preset';
import { parseBoolean } from '../../common/quantities';

const FIXED_NODE_LIST =
  'this setting applies only to simulations; start each real node with `serve`';
const LOSES_DATA = 'this value can lose acknowledged writes, so it is allowed only in simulations';

/**
 * The settings that only a simulation may use, each with the error to report. If an entry has a
 * third element, the setting is rejected only when it has that value.
 */
const REJECTED: readonly (readonly [path: string, reason: string, value?: string | boolean])[] = [
  ['cluster.nodes', FIXED_NODE_LIST],
  ['cluster.start', FIXED_NODE_LIST],
  ['cluster.starts', FIXED_NODE_LIST],
  ['cluster.later', FIXED_NODE_LIST],
  ['cluster.zones', 'this setting applies only to simulations; use `serve --zone`'],
  [
    'cluster.coordinator',
    'this setting applies only to simulations; a real cluster chooses the coordinator of each request, so remove it',
  ],
  ['cluster.cpu', 'this setting applies only to simulations; remove it'],
  ['cluster.knobs', 'this setting applies only to simulations; remove it'],
  ['cluster.order', 'this setting applies only to simulations; remove it'],
  [
    'cluster.membership.introducers',
    'this setting applies only to simulations; use `serve --join`',
  ],
  [
    'cluster.membership.incarnations',
    'this setting applies only to simulations; real nodes derive incarnation numbers from their boot count',
    'clock',
  ],
  [
    'cluster.ring.policy',
    'this setting applies only to simulations; real nodes are added to the ring when they join',
  ],
  [
    'cluster.ring.preset',
    'this setting applies only to simulations; configure each ring setting individually',
  ],
  ['cluster.ring.ties', LOSES_DATA, 'arrival'],
  [
    'cluster.storage.kind',
    'memory storage loses all data on restart; use `log` or `lsm` storage instead',
    'memory',
  ],
  ['cluster.storage.checksum', LOSES_DATA, false],
  ['cluster.storage.renameBeforeTruncate', LOSES_DATA, false],
  ['cluster.replication.ties', LOSES_DATA, 'arrival'],
  ['cluster.replication.forgetUnheard', LOSES_DATA, true],
  ['cluster.replication.dedupe', LOSES_DATA, false],
  ['cluster.replication.rebalance', LOSES_DATA, false],
  ['cluster.replication.hints.countTowardW', LOSES_DATA, true],
];

/**
 * Returns one problem per simulation-only setting. Runs before schema validation, so the tree may
 * have any structure.
 */
export function findSimulationOnlySettings(tree: Tree): readonly Problem[] {
  const others = isMap(tree) ? Object.keys(tree).filter((key) => key !== 'cluster') : [];
  const ring = valueAt(tree, ['cluster', 'ring']);
  return [
    ...others.map((key) => ({
      path: [key],
      isOfKey: true,
      text: 'this key is not allowed in a config file; the only top-level key is `cluster`',
    })),
    ...(isLeaf(ring)
      ? [
          {
            path: ['cluster', 'ring'],
            text: 'the value must be a map of the ring settings to override',
          },
        ]
      : []),
    ...REJECTED.flatMap(([name, text, value]) => {
      const path = name.split('.');
      const found = valueAt(tree, path);
      const isRejected = found !== undefined && (value === undefined || hasValue(found, value));
      return isRejected ? [{ path, isOfKey: value === undefined, text }] : [];
    }),
  ];
}

function hasValue(found: Tree, value: string | boolean): boolean {
  return isLeaf(found) && (parseBoolean(found()) ?? found()) === value;
}
