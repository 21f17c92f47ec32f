/** Formats the summary that is printed after a run. */

import type { RunRecord } from '../../history/run';
import { WIDTH, wrapLine } from '../wrap-line';
import type { Latency, OperationCounts } from '../measures/operation-counts';
import type { Measures } from '../measures/measures';
import { DROP_REASONS, type DropReason } from '../../host/base/events';
import { describePrograms } from '../../scenario/model/machines';
import { runsOnlyPlugin } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';
import { measureRows } from './measure-rows';
import { formatDuration } from '../../common/time-format';
import { customProtocolOf } from '../../membership/protocols';
import { pluralize } from '../../common/pluralize';
import { formatAnswered, impactRows } from './impact-rows';

/** Returns a title such as `read: 10 nodes, membership and store`. */
export function formatTitle(scenario: Scenario): string {
  const { name, cluster } = scenario;
  if (cluster.nodes === 0) return `${name}: ${describePrograms(scenario)}`;
  const { membership, store, customStore } = cluster;
  const protocol =
    customProtocolOf(membership) === undefined
      ? 'membership'
      : `custom protocol ${membership.protocol}`;
  const storeName = customStore === undefined ? 'store' : `custom store ${customStore.name}`;
  const withStore = runsOnlyPlugin(cluster) ? storeName : `${protocol} and ${storeName}`;
  const parts = store === undefined ? protocol : withStore;
  return `${name}: ${pluralize(cluster.nodes, 'node')}, ${parts}`;
}

/** Returns one aligned `name value` line per statistic. */
export function summaryLines(
  run: RunRecord,
  operations: OperationCounts,
  wallSeconds: number,
  measures?: Measures,
): string[] {
  const { scenario, counts, fingerprint } = run;
  const { durationTicks, tickMicros } = scenario;
  const end = counts.ticks ?? durationTicks;
  const cost = `${pluralize(counts.events, 'event')}, wall time ${wallSeconds.toFixed(3)} s`;
  const impact = measures?.keyValue?.faultImpact;
  const rows: [string, string][] = [
    ...startRows(scenario),
    ['virtual time', `${formatDuration(end, tickMicros)}; ${cost}`],
    ['messages', describeMessages(run)],
    ...commandRows(run),
    ...Object.entries(counts.faultsSkipped ?? {}).map(([name, count]): [string, string] => [
      'skipped',
      `${pluralize(count, 'fault')} that would break ${name}`,
    ]),
    ...operationRows(operations, scenario),
    ...availabilityRows(operations),
    ...(impact === undefined ? [] : impactRows(impact, end, tickMicros)),
    ...(measures === undefined ? [] : measureRows(measures, scenario)),
    ['fingerprint', fingerprint],
  ];
  return rows.map(([name, value]) => `${name.padEnd(13)} ${value}`);
}

/** Says if the nodes start faster than in the course, whose scenarios have no tick length. */
function startRows({ cluster, tickMicros }: Scenario): [string, string][] {
  const { nodes, ticks } = cluster.starts;
  if (ticks === 1 || tickMicros !== undefined) return [];
  const rate = `started ${nodes / ticks} per tick instead of 4`;
  return [['nodes', `${cluster.nodes}, ${rate}, so that all are up by tick ${ticks}`]];
}

const DROP_LABELS: Readonly<Record<DropReason, string>> = {
  'too large': 'too large',
  'network full': 'network full',
  'nobody there': 'receiver down',
  'unknown kind': 'unknown kind',
  cut: 'link down',
  'link full': 'link full',
  'mailbox full': 'mailbox full',
  'queue full': 'queue full',
};

function describeMessages({ counts }: RunRecord): string {
  const { sent, duplicated, lost, dropped } = counts.network;
  const all = Object.values(dropped).reduce((sum, count) => sum + count, 0);
  const reasons = DROP_REASONS.filter((reason) => dropped[reason] > 0);
  const why = reasons.map((reason) => `${dropped[reason]} ${DROP_LABELS[reason]}`).join(', ');
  const twice = duplicated === 0 ? '' : `, plus ${duplicated} duplicates`;
  return `${sent} sent${twice}, of which ${lost} lost, ${all} dropped${why === '' ? '' : ` (${why})`}`;
}

function commandRows({ counts }: RunRecord): [string, string][] {
  const { commandsDropped } = counts;
  if (commandsDropped === 0) return [];
  return [['commands', `${commandsDropped} dropped: too many were waiting for a paused node`]];
}

function operationRows(
  { ok, fail, unknown }: OperationCounts,
  { tickMicros }: Scenario,
): [string, string][] {
  const { notFound, alreadyExists, mismatch, other } = fail.byReason;
  const groups = {
    'not found': notFound,
    exists: alreadyExists,
    mismatch,
    fail: other,
    [unknown.latencyTicks ? 'unknown' : 'unfinished']: unknown,
  };
  const others = Object.entries(groups).flatMap(([name, { count }]) =>
    count === 0 ? [] : `${count} ${name}`,
  );
  const rows: [string, string][] = [];
  if (ok.latencyTicks !== undefined)
    rows.push(['ops ok', `${ok.count}, ${formatLatency(ok.latencyTicks, tickMicros)}`]);
  if (others.length > 0) rows.push(['other ops', others.join(', ')]);
  return rows;
}

function availabilityRows({ availability }: OperationCounts): [string, string][] {
  const { answered, ended } = availability;
  if (ended === 0) return [];
  return [['ops answered', `${formatAnswered(answered, ended)} (${answered} of ${ended})`]];
}

/**
 * Formats latency percentiles, such as `p50 2, p95 2, p99 3 ticks`. Uses real time units if the
 * scenario defines a tick duration.
 */
function formatLatency({ p50, p95, p99 }: Latency, tickMicros: number | undefined): string {
  if (tickMicros === undefined) return `p50 ${p50}, p95 ${p95}, p99 ${p99} ticks`;
  const [half, most, nearlyAll] = [p50, p95, p99].map((ticks) => formatDuration(ticks, tickMicros));
  return `p50 ${half}, p95 ${most}, p99 ${nearlyAll}`;
}

/**
 * Maximum number of items in the summary's lists of random values and of fault steps that had no
 * effect.
 */
const LISTED_MAX = 10;

/**
 * Returns a summary line with the values that were randomly chosen from ranges in the scenario.
 * Returns no lines if the scenario has no ranges.
 */
export function randomValueLines(drawn: Readonly<Record<string, string>>): string[] {
  const draws = Object.entries(drawn).map(([path, value]) => `${path} ${value}`);
  if (draws.length === 0) return [];
  const more = draws.length - LISTED_MAX;
  const rest = more > 0 ? `, and ${more} more` : '';
  return [`${'random values'.padEnd(13)} ${draws.slice(0, LISTED_MAX).join(', ')}${rest}`];
}

interface ListedStep {
  readonly id: string;
  readonly why: string;
  readonly isUnfinished?: boolean | undefined;
}

/** Lists the fault steps that had no effect, and then those that did not finish. */
export function ineffectiveStepLines(steps: readonly ListedStep[]): string[] {
  const unfinished = steps.filter(({ isUnfinished }) => isUnfinished === true);
  const idle = steps.filter((step) => !unfinished.includes(step));
  return [
    ...stepLines('steps that had no effect:', idle),
    ...stepLines('steps that did not finish:', unfinished),
  ];
}

/** Lists steps on one line if they fit, and otherwise one per line. */
function stepLines(heading: string, steps: readonly ListedStep[]): string[] {
  if (steps.length === 0) return [];
  const named = steps
    .slice(0, LISTED_MAX)
    .map(({ id, why }) => `${id} (${describeIdleReason(why)})`);
  const more = steps.length - named.length;
  if (more > 0) named.push(`and ${more} more`);
  const line = `${heading} ${named.join('; ')}`;
  if (line.length <= WIDTH) return [line];
  return [heading, ...named.flatMap((step) => wrapLine(`  ${step}`))];
}

/**
 * Readable labels for the reasons why a fault step had no effect. Reasons not listed here are
 * printed as they are.
 */
const IDLE_REASON_TEXTS: Readonly<Record<string, string>> = {
  'it never came to it': 'never triggered',
  'nothing was due meanwhile': 'the node had no events while it was paused',
};

export function describeIdleReason(why: string): string {
  return IDLE_REASON_TEXTS[why] ?? why;
}
