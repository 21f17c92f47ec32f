/** `locate`: shows which nodes store a key. */

import type { Argv } from 'yargs';
import { ringOf } from '../../hash-table/ring/placement/initial-ring';
import { COURSE_RING } from '../../hash-table/ring/placement/ring-settings';
import { createTokenSpace } from '../../hash-table/ring/placement/token-space';
import type { TokenRing } from '../../hash-table/ring/placement/token-ring';
import { KEY_BYTES_MAX } from '../../hash-table/data/record';
import { utf8Length } from '../../host/base/utf8';
import { type Placement, placements } from '../../analysis/summary/placement';
import { InputError, escapeControlCharacters } from '../../common/input-error';
import { defaultReplicas } from '../../scenario/sections/ring-options';
import { isCourseScenario, ringPlan } from '../../scenario/model/scenario';
import { allNodes } from '../../host/base/address';
import { command, requirePositionals, collectPositionals } from '../flags/command';
import { formatJson } from '../terminal/json';
import { CLI_NAME } from '../terminal/cli-name';
import { readRingScenario } from '../files/scenario-file';
import { type Column, formatTable } from '../terminal/table';
import { printLine } from '../terminal/terminal';
import { pluralize } from '../../common/pluralize';
import { switchFlag, textFlag } from '../flags/flag-types';

export const locate = command({
  name: 'locate',
  words: '[keys..]',
  describe: 'Show which nodes store a key',
  flags: locateFlags,
  run: ({ keys: words, _: rest, scenario, json }) => {
    const example = `${CLI_NAME} locate user:7`;
    const keys = requirePositionals(collectPositionals(words, rest, 'locate'), 'key', example);
    keys.forEach(requireKey);
    const cluster = loadCluster(scenario);
    const found = placements(keys, cluster.ring, cluster.replicas);
    if (json) printLine(formatJson(found));
    else printPlacements(found, cluster);
    return 0;
  },
});

function locateFlags(flags: Argv) {
  return flags
    .positional('keys', { type: 'string', array: true, describe: 'Keys to look up' } as const)
    .options({
      scenario: textFlag(
        'Scenario file that defines the cluster (default: a ten-node cluster with the course settings)',
      ),
      json: switchFlag('Print the results as a JSON array'),
    })
    .example('$0 locate user:7 007', 'Show the replicas of two keys')
    .example(
      '$0 locate x --scenario testcases/read.conf',
      'Look up a key in the cluster that a scenario file defines',
    )
    .example('$0 locate -- -x', 'Look up a key that starts with a dash');
}

interface Cluster {
  readonly ring: TokenRing;
  /** The replication factor, N. */
  readonly replicas: number;
  readonly description: string;
  /** Whether to show nodes as the course does, such as `3:0`. */
  readonly isCourse: boolean;
}

function loadCluster(file: string | undefined): Cluster {
  if (file === undefined) {
    const ring = ringOf(createTokenSpace(COURSE_RING), allNodes(10));
    const description = "the course's placement";
    return { ring, replicas: defaultReplicas(undefined), description, isCourse: true };
  }
  const scenario = readRingScenario(file);
  const { cluster, name } = scenario;
  const { space, owners = allNodes(cluster.nodes) } = ringPlan(cluster);
  return {
    ring: ringOf(space, owners),
    replicas: cluster.store?.replicas ?? defaultReplicas(cluster.ring.preset),
    description: `the placement of ${escapeControlCharacters(name)}`,
    isCourse: isCourseScenario(scenario),
  };
}

/** Maximum number of characters of a key shown in an error message. */
const SHOWN_MAX = 40;

function requireKey(key: string): void {
  const bytes = utf8Length(key);
  if (bytes >= 1 && bytes <= KEY_BYTES_MAX) return;
  const short = key.length > SHOWN_MAX ? `${key.slice(0, SHOWN_MAX)}...` : key;
  const problem = `the key is ${bytes} bytes long; keys must be 1 to ${KEY_BYTES_MAX} bytes`;
  throw new InputError(`key ${JSON.stringify(short)}`, problem);
}

/** Number of replicas shown in the table: the primary, secondary and tertiary. */
const SHOWN_REPLICAS = 3;
const COLUMNS: readonly Column[] = [
  { head: 'key', align: 'left' },
  { head: 'position', align: 'right' },
  { head: 'primary', align: 'left' },
  { head: 'secondary', align: 'left' },
  { head: 'tertiary', align: 'left' },
];

function printPlacements(
  found: readonly Placement[],
  { ring, replicas, description, isCourse }: Cluster,
): void {
  const nodes = ring.owners.length;
  printLine(
    `${pluralize(nodes, 'node')} on a ring of ${ring.space.size} positions: ${description}`,
  );
  const rows = found.map(
    ({ key, position, primary, secondary, tertiary, replicas: names, zones }) => [
      escapeControlCharacters(key),
      position,
      ...[primary, secondary, tertiary].map((address, i) => (isCourse ? address : names[i]) ?? '-'),
      ...(zones === undefined ? [] : [zones.map((zone) => zone ?? '-').join(' ')]),
    ],
  );
  printLine(
    formatTable(ring.hasZones ? [...COLUMNS, { head: 'zones', align: 'left' }] : COLUMNS, rows),
  );
  const copies = pluralize(replicas, 'replica');
  const kept = nodes < replicas ? `${nodes} of ${copies} (one per node)` : `${copies} each`;
  const shown = Math.min(nodes, replicas) > SHOWN_REPLICAS ? ' (first three shown)' : '';
  printLine(
    `${pluralize(found.length, 'key')} with ${kept}${shown}. Replica placement is the same for every seed.`,
  );
}
