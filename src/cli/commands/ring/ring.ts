/** `ring`: shows a ring's token ranges and load, and how much data a join or a leave would move. */

import type { Argv } from 'yargs';
import { type Address, allNodes, nodeName, parseAddress } from '../../../host/base/address';
import { ringOf } from '../../../hash-table/ring/placement/initial-ring';
import { zoneLoadsOf } from '../../../hash-table/ring/zone-loads';
import {
  ownersOf,
  tokenRangeShares,
  type RingChange,
  ringLoad,
  ringMove,
} from '../../../analysis/summary/ring-load';
import { failureRisks } from '../../../analysis/summary/failure-risks';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import { defaultReplicas } from '../../../scenario/sections/ring-options';
import { ringPlan } from '../../../scenario/model/scenario';
import { command, requirePositionals } from '../../flags/command';
import { formatJson } from '../../terminal/json';
import { SingleOutputFile } from '../../files/single-output-file';
import { readViewerAsset } from '../../../outputs/viewer-html';
import { renderRingReport } from './ring-report';
import { CLI_NAME } from '../../terminal/cli-name';
import {
  type ScenarioRing,
  LISTED_REPLICAS_MAX,
  countListedReplicas,
  ringLines,
} from './ring-output';
import { readRingScenario } from '../../files/scenario-file';
import { printLine } from '../../terminal/terminal';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { switchFlag, textFlag } from '../../flags/flag-types';
import { PAGE_FORMAT } from '../../../outputs/output-formats';

const KEYS_MAX = 10_000_000;
/** Maximum number of tokens that the HTML page can draw. */
const DRAWN_TOKENS_MAX = 10_000;

export const ring = command({
  name: 'ring',
  words: '[scenario]',
  describe: 'Show token ranges and load, and the effect of a join or leave',
  flags: ringFlags,
  run: ({ scenario, join, leave, keys, json, page }) => {
    const [file] = requirePositionals(
      scenario === undefined ? [] : [scenario],
      'scenario',
      `${CLI_NAME} ring testcases/create.conf`,
    );
    const found = loadRing(file!);
    const changes = parseChanges(found, join, leave);
    const { ring: of, replicas, tokens } = found;
    const counted = parseIntegerFlag('--keys', keys, 1, KEYS_MAX);
    if (json) requireListable(found);
    if (page !== undefined) requireDrawable(found);
    const picture =
      page === undefined ? undefined : new SingleOutputFile('--page', page, PAGE_FORMAT, [file!]);
    const load = ringLoad(of, tokens, replicas);
    const moves = changes.map((change) => ringMove(of, change, replicas, counted));
    if (json)
      printLine(
        formatJson({ ...summarizeRing(found), arcs: listTokenRanges(found), ...load, moves }),
      );
    else for (const line of ringLines(found, load, moves)) printLine(line);
    if (picture === undefined) return 0;
    const steps = changes.map((change, i) => ({ change, move: moves[i]! }));
    picture.write(renderRingReport(found, load, steps, readViewerAsset('page.css')));
    if (!json) printLine(escapeControlCharacters(`Wrote the diagram to ${picture.path}.`));
    return 0;
  },
});

function ringFlags(flags: Argv) {
  return flags
    .positional('scenario', {
      type: 'string',
      describe: 'Scenario file that defines the ring',
    } as const)
    .options({
      join: textFlag(
        'Show how much data moves when this node joins (default: the next unused node, unless --leave is given)',
      ),
      leave: textFlag('Show how much data moves when this node leaves'),
      keys: textFlag('Number of sample keys used to estimate data movement', { default: '10000' }),
      page: textFlag('Also write a diagram of the ring to this HTML file', { alias: 'html' }),
      json: switchFlag('Print the result as one JSON document'),
    })
    .example('$0 ring testcases/create.conf', 'Show the ring of the default ten-node cluster')
    .example(
      '$0 ring testcases/minority.yaml --leave n2',
      'Show how much data moves when n2 leaves',
    );
}

function loadRing(file: string): ScenarioRing {
  const scenario = readRingScenario(file);
  const { cluster, name } = scenario;
  const { space, owners = allNodes(cluster.nodes) } = ringPlan(cluster);
  const { hash, tokens } = cluster.ring;
  const replicas = cluster.store?.replicas ?? defaultReplicas(cluster.ring.preset);
  const isKept = cluster.ring.policy === 'operator' && cluster.store !== undefined;
  const minOwners = isKept ? replicas : 1;
  const of = ringOf(space, owners);
  const { readQuorum = 1, writeQuorum = Math.min(2, replicas) } = cluster.store ?? {};
  const zones = zoneLoadsOf(of, replicas, Math.max(readQuorum, writeQuorum)).map((load) => ({
    ...load,
    nodes: load.nodes.map(nodeName),
  }));
  return {
    name,
    ring: of,
    hash,
    tokens,
    replicas,
    minOwners,
    zones,
    risks: failureRisks(scenario),
  };
}

function summarizeRing({
  name,
  ring: of,
  hash,
  tokens,
  replicas,
  zones,
  risks,
}: ScenarioRing): object {
  const summary = {
    name,
    nodes: of.owners.length,
    tokens,
    hash,
    positions: of.space.size,
    replicas,
    failureRisks: risks,
  };
  return zones.length === 0 ? summary : { ...summary, zones };
}

/** Lists every token range with all of its replicas. */
function listTokenRanges({ ring: of, replicas }: ScenarioRing): object[] {
  return tokenRangeShares(of).map((arc) => ({ ...arc, replicas: ownersOf(of, arc, replicas) }));
}

function requireListable(found: ScenarioRing): void {
  const names = countListedReplicas(found);
  if (names <= LISTED_REPLICAS_MAX) return;
  const why = `the output would have ${names} replica entries (limit: ${LISTED_REPLICAS_MAX}); omit --json or use fewer tokens per node`;
  throw new InputError('--json', `the ring is too large to list: ${why}`);
}

function requireDrawable({ ring: of }: ScenarioRing): void {
  if (of.tokenCount <= DRAWN_TOKENS_MAX) return;
  const why = `${of.tokenCount} tokens exceed the limit of ${DRAWN_TOKENS_MAX}; use fewer nodes or fewer tokens per node`;
  throw new InputError('--page', `the ring is too large to draw: ${why}`);
}

function parseChanges(
  { ring: of, minOwners, zones }: ScenarioRing,
  join?: string,
  leave?: string,
): RingChange[] {
  const owners = of.owners.map(({ address }) => address);
  const changes: RingChange[] = [];
  if (join !== undefined || leave === undefined) {
    const joins = join === undefined ? Math.max(...owners) + 1 : parseNode('--join', join);
    if (owners.includes(joins)) throw new InputError('--join', `${join!} is already on the ring`);
    // A joining node without a zone is assumed to go to the smallest one.
    const [smallest] = zones.toSorted((a, b) => a.nodes.length - b.nodes.length);
    changes.push({ joins, zone: of.space.zoneOf(joins) ?? smallest?.zone });
  }
  if (leave !== undefined) {
    const leaves = parseNode('--leave', leave);
    if (!owners.includes(leaves)) throw new InputError('--leave', `${leave} is not on the ring`);
    if (owners.length === 1)
      throw new InputError('--leave', `${leave} cannot leave because it is the only node`);
    if (owners.length <= minOwners) {
      const why = `the number of nodes on the ring would fall below the replication factor (${minOwners})`;
      throw new InputError('--leave', `${leave} cannot leave: ${why}`);
    }
    changes.push({ leaves });
  }
  return changes;
}

function parseNode(flag: string, word: string): Address {
  const address = parseAddress(word);
  if (address !== undefined) return address;
  throw new InputError(
    flag,
    `invalid value ${JSON.stringify(word.slice(0, 40))}: expected a node such as n3`,
  );
}
