/** The file syntax for selecting the nodes that a fault affects. */

import * as z from 'zod';
import { type Address, allNodes } from '../../../host/base/address';
import { RING_SIZE } from '../../../hash-table/ring/placement/course-hash';
import { NODES_MAX, REPLICAS_MAX } from '../../sections/cluster-limits';
import { REPLICA_RANKS, type Target } from '../../values/target';
import type { Path } from '../core/tree';
import { withDescription, list, map, type ExclusiveKeys } from '../core/zod-containers';
import { quoteInput } from '../../../common/input-error';
import { mapDefined } from '../../../common/omit-undefined';
import { type BuildContext, STORE_HINT, STORE_PATH } from '../core/build-context';
import type { Located, ValueResolver } from '../core/value-resolver';
import type { KeyOptions, MapForm, ValueKind } from '../core/value-kind';
import { count, flag, node, nodeOr, text, word, writeAddress } from '../core/scalar-kinds';
import { isServer } from '../../sections/apps';
import { isShorthand, list as listOf } from '../core/container-kinds';

const nodes = z.union([node('One node.').schema, list(node('A node.').schema)]);
const zone = text('A zone.').schema;
const zones = withDescription(
  z.union([zone, list(zone)]),
  'Selects all nodes of one or several zones.',
);

/** The mutually exclusive selector keys. */
const SELECTORS = {
  nodes: withDescription(nodes, 'Selects specific nodes.'),
  zone: zones,
  random: count('Selects this many live nodes at random, or servers if there is no `cluster`.', {
    min: 1,
    max: NODES_MAX,
  }).schema,
  busiest: withDescription(
    z.union([flag('All servers.').schema, list(node('A server.').schema)]),
    'Selects the live server that has recently sent the most messages, which is usually the leader: of all servers (`true`), or of a list.',
  ),
  replica: word('Selects one live replica of the key given in `of`.', REPLICA_RANKS).schema,
  replicas: count('Selects this many random replicas of the key given in `of`.', {
    min: 1,
    max: REPLICAS_MAX,
  }).schema,
  noReplicaOf: text('Selects the lowest-numbered node that is not a replica of this key.').schema,
  coordinatorOf: text('Selects the node that coordinated the latest operation on this key.').schema,
  nodeOf: text('Selects the node on which this kind of event last occurred, if that node is up.')
    .schema,
  introducers: flag('Selects the introducers (seed nodes).').schema,
  slots: withDescription(
    list(count('A slot of the ring.', { max: RING_SIZE - 1 }).schema).length(2, {
      error: 'needs two slots: [from, to]',
    }),
    'Selects the nodes whose ring position lies in the inclusive range `[from, to]`, going clockwise.',
  ),
  draw: word(
    "Selects `one` random node, or a random `half` of the nodes with consecutive numbers, as the course's tests do.",
    ['one', 'half'],
  ).schema,
};

const TARGET_KEYS = {
  ...SELECTORS,
  of: text('Key for `replica` or `replicas`.').schema,
};

const ONE_TARGET: ExclusiveKeys = {
  what: 'target',
  keys: Object.keys(SELECTORS),
  atLeast: 1,
};

const WORDS = ['random', 'busiest', 'introducers'] as const;

/** Target shorthands: `n3`, `random`, `busiest`, `introducers`, `[n1, n2]`. */
const TARGET_SHORTHANDS = [
  nodeOr('A node, a random node, the busiest server, or the introducers.', WORDS).schema,
  list(node('A node.').schema),
] as const;

/** How a fault's target is written, alone or beside the fault's options. */
export interface TargetSyntax {
  readonly shorthands: readonly z.ZodType[];
  readonly keys: Readonly<Record<string, z.ZodType>>;
  readonly group: ExclusiveKeys;
  /** The input types of `shorthands` and of `keys`. */
  readonly types: Pick<MapForm, 'shorthandType' | 'baseType'>;
}

export const TARGET: TargetSyntax = {
  shorthands: TARGET_SHORTHANDS,
  keys: TARGET_KEYS,
  group: ONE_TARGET,
  types: { shorthandType: 'TargetSpec', baseType: 'TargetMap' },
};

const schema = z.union([...TARGET_SHORTHANDS, map({}, TARGET_KEYS, [ONE_TARGET])]);

type ParsedTarget = z.output<typeof schema>;

/** Declares a fault target that may select clients as well as nodes. */
export function target(
  description: string,
  about: KeyOptions = {},
): ValueKind<ParsedTarget, Target> {
  return {
    description,
    about,
    form: { type: 'TargetSpec', shape: 'target' },
    schema: withDescription(schema, description, about.implicitDefault),
    build: buildTarget,
    byDefault: () => undefined,
    write: (built, inWords) => {
      const names = (hosts: readonly Address[]) => hosts.map((each) => writeAddress(each, inWords));
      if ('busiest' in built && built.busiest !== true) return { busiest: names(built.busiest) };
      return 'nodes' in built ? { nodes: names(built.nodes) } : built;
    },
  };
}

/** Declares a fault target that may select nodes, but no clients other than those of `clientsOf`. */
export function nodeTarget(
  description: string,
  clientsOf: (setting: BuildContext) => readonly Address[] = () => [],
): ValueKind<ParsedTarget, Target> {
  const hosts = target(description);
  return {
    ...hosts,
    build: (found, setting, path) =>
      hosts.build(found, { ...setting, clients: clientsOf(setting) }, path),
  };
}

const ALL = 'all';
const nodesOrAll = z.union([
  nodeOr('One node, or all.', [ALL]).schema,
  list(node('A node.').schema),
]);

/** The syntax of a target that can also be `all`, which is its default. */
export const TARGET_OR_ALL: TargetSyntax = {
  shorthands: [
    nodeOr('A node, a random node, the busiest server, the introducers, or all.', [ALL, ...WORDS])
      .schema,
    TARGET_SHORTHANDS[1],
  ],
  keys: { ...TARGET_KEYS, nodes: withDescription(nodesOrAll, 'Selects specific nodes, or `all`.') },
  group: { ...ONE_TARGET, atLeast: 0 },
  types: {
    shorthandType: `TargetSpec | '${ALL}'`,
    baseType: `(TargetMap | { readonly nodes?: '${ALL}' })`,
  },
};

/** Declares nodes or servers. `all` means the nodes, or the servers if there is no cluster. */
export function targetOrAll(description: string): ValueKind<ParsedTarget, Target> {
  const some = nodeTarget(description, ({ apps = [] }) => apps);
  const isAll = (found: unknown) => (Object(found) as { value?: unknown }).value === ALL;
  return {
    ...some,
    build: (found, setting, path) => {
      const isMap = !isShorthand(found);
      const selectors = isMap ? Object.keys(TARGET_KEYS).filter((key) => key in found) : [];
      const named = selectors.join() === 'nodes' && 'nodes' in found ? found.nodes : found;
      if (!isAll(named) && !(isMap && selectors.length === 0))
        return some.build(found, setting, path);
      const { nodes, programs = [] } = setting;
      const servers = programs.flatMap(({ app, address }) => (isServer(app) ? address : []));
      return { nodes: nodes > 0 ? allNodes(nodes) : servers };
    },
  };
}

/** Declares one node, or a list of them. */
export function nodeOrList(
  description: string,
): ValueKind<Located<Address> | Located<Address>[], Address | readonly Address[]> {
  const one = node(description);
  const several = listOf(description, node('A node.'));
  return {
    ...one,
    form: { type: 'NodeSpec | readonly NodeSpec[]', shape: 'addressOrList' },
    schema: withDescription(nodes, description),
    build: (found, setting, path) =>
      Array.isArray(found) ? several.build(found, setting, path) : one.build(found, setting, path),
    write: (built, inWords) =>
      typeof built === 'number' ? one.write(built, inWords) : several.write(built, inWords),
  };
}

/** Declares nodes that are known before the run: a list, or the nodes of some zones. */
export function fixedNodes(
  description: string,
  about: KeyOptions,
): ValueKind<Located<Address>[] | { zone: string | string[] }, readonly Address[]> {
  const listed = listOf(description, node('A node.'), about);
  const either = z.union([list(node('A node.').schema), map({ zone: zones }, {})]);
  return {
    ...listed,
    form: {
      type: 'readonly NodeSpec[] | { readonly zone: string | readonly string[] }',
      shape: 'addresses',
    },
    schema: withDescription(either, description, about.implicitDefault),
    build: (found, setting, path) =>
      Array.isArray(found)
        ? listed.build(found, setting, path)
        : nodesInZones(found, setting, path).map(({ value }) => value),
  };
}

/** Two or more disjoint groups of nodes. */
export function groups(description: string): ValueKind<readonly ParsedTarget[], readonly Target[]> {
  const all = listOf(description, target('Nodes of a group.'));
  return {
    ...all,
    schema: withDescription(
      list(schema).min(2, { error: 'needs at least two groups' }),
      description,
    ),
    build: (found, context, path) => {
      // A zone is cut off together with its clients.
      const setting = { ...context, zones: context.hostZones };
      rejectOverlap(
        found.map((each, i) => [
          ...listedNodes(each),
          ...nodesInZones(each, setting, [...path, i]),
        ]),
        setting,
      );
      return all.build(found, setting, path);
    },
  };
}

/** Returns the nodes that a target lists explicitly. */
function listedNodes(document: ParsedTarget): readonly Located<Address>[] {
  if (Array.isArray(document)) return document;
  if (!('path' in document)) return mapDefined(document.nodes, listedNodes) ?? [];
  const { value } = document;
  return typeof value === 'number' ? [{ ...document, value }] : [];
}

function buildTarget(document: ParsedTarget, setting: BuildContext, path: Path): Target {
  const { values, nodes } = setting;
  const named = listedNodes(document).map((each) => values.host(each, setting));
  if (Array.isArray(document)) return { nodes: named };
  if ('path' in document) {
    if (document.value === 'random') return { random: 1 };
    if (document.value === 'busiest') return { busiest: true };
    return document.value === 'introducers' ? { introducers: true } : { nodes: named };
  }
  const { random, replica, replicas, of, noReplicaOf, coordinatorOf, slots, draw } = document;
  const key = keyOf(of, replica !== undefined || replicas !== undefined, values, path);
  requireStore(document, setting, path);
  if (document.nodes !== undefined) return { nodes: named };
  if (document.zone !== undefined)
    return { nodes: nodesInZones(document, setting, path).map(({ value }) => value) };
  if (random !== undefined) return { random: values.count(random, nodes || undefined) };
  if (document.busiest === true) return { busiest: true };
  if (Array.isArray(document.busiest))
    return { busiest: document.busiest.map((each) => values.host(each, setting)) };
  if (replica !== undefined) return { replica, of: key };
  if (replicas !== undefined) return { replicas: values.count(replicas, nodes), of: key };
  if (noReplicaOf !== undefined) return { noReplicaOf };
  if (coordinatorOf !== undefined) return { coordinatorOf };
  if (document.nodeOf !== undefined) return { nodeOf: document.nodeOf };
  if (slots !== undefined) return { slots: [values.count(slots[0]!), values.count(slots[1]!)] };
  if (draw !== undefined) return { draw };
  if (document.introducers !== true) values.report(path, 'selects no nodes');
  return { introducers: true };
}

/** Returns the nodes of the zones that a target names. */
function nodesInZones(
  document: ParsedTarget,
  { values, zones = {} }: BuildContext,
  path: Path,
): Located<Address>[] {
  const names = 'zone' in document ? (document.zone ?? []) : [];
  const known = Object.keys(zones);
  const hint =
    known.length === 0 ? 'add `zones` under `cluster`' : `the zones are ${known.join(', ')}`;
  return [names].flat().flatMap((name) => {
    if (known.includes(name)) return zones[name]!.map((value) => ({ path, value }));
    values.report([...path, 'zone'], `there is no zone ${quoteInput(name)}; ${hint}`);
    return [];
  });
}

/** Returns the value of `of`, which must be given exactly when the target selects replicas. */
function keyOf(
  of: string | undefined,
  isNeeded: boolean,
  values: ValueResolver,
  path: Path,
): string {
  if (isNeeded && of === undefined)
    values.report(path, 'needs `of`, the key whose replicas to select');
  if (!isNeeded && of !== undefined) {
    values.report([...path, 'of'], 'applies only with `replica` or `replicas`', [...path, 'nodes']);
  }
  return of ?? '';
}

/** Selectors that find nodes by a stored key, and so need a store. */
const KEY_SELECTORS = ['replica', 'replicas', 'noReplicaOf', 'coordinatorOf'];

function requireStore(document: object, { values, hasStore }: BuildContext, path: Path): void {
  const name = KEY_SELECTORS.find((each) => each in document);
  if (name === undefined || hasStore) return;
  values.report([...path, name], `needs a store: ${STORE_HINT}`, STORE_PATH);
}

function rejectOverlap(
  groups: readonly (readonly Located<Address>[])[],
  { values }: BuildContext,
): void {
  const taken = new Map<string, { readonly group: number; readonly path: Path }>();
  for (const [group, named] of groups.entries()) {
    for (const { path, value, hostName } of named) {
      const name = hostName ?? `n${value}`;
      const first = taken.getOrInsert(name, { group, path });
      if (first.group !== group) values.report(path, `${name} is in two groups`, first.path);
    }
  }
}
