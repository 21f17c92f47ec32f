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
import { formatShortPercent } from '../../common/percent';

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
  const { scenario, seed, counts, fingerprint } = run;
  const { cluster, durationTicks } = scenario;
  const rows: [string, string][] = [
    cluster.nodes === 0
      ? ['programs', describePrograms(scenario)]
      : ['nodes', `${cluster.nodes}${describeStarts(scenario)}`],
    ['virtual time', formatDuration(counts.ticks ?? durationTicks, scenario.tickMicros)],
    ['messages', describeMessages(run)],
    ...commandRows(run),
    ...Object.entries(counts.faultsSkipped ?? {}).map(([name, count]): [string, string] => [
      'skipped',
      `${pluralize(count, 'fault')} that would break ${name}`,
    ]),
    ...operationRows(operations, scenario),
    ...availabilityRows(operations),
    ...(measures === undefined ? [] : measureRows(measures, scenario)),
    ['events', `${counts.events}`],
    ['wall time', `${wallSeconds.toFixed(3)} s`],
    ['seed', seed],
    ['fingerprint', fingerprint],
  ];
  return rows.map(([name, value]) => `${name.padEnd(13)} ${value}`);
}

/** Describes when the nodes start. Returns an empty string if they all start in the first tick. */
function describeStarts({ cluster, tickMicros }: Scenario): string {
  const { nodes, ticks } = cluster.starts;
  if (ticks === 1) return '';
  if (tickMicros !== undefined) return `, all started within ${formatDuration(ticks, tickMicros)}`;
  const rate = nodes / ticks;
  return `, started ${rate} per tick instead of 4, so that all are up by tick ${ticks}`;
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
  const groups = {
    'ops ok': ok,
    'key not found': fail.byReason.notFound,
    'key exists': fail.byReason.alreadyExists,
    'cas mismatch': fail.byReason.mismatch,
    'ops fail': fail.byReason.other,
    'ops unknown': unknown,
  };
  return Object.entries(groups)
    .filter(([, { count }]) => count > 0)
    .map(([name, { count, latencyTicks }]) => {
      const latency =
        latencyTicks === undefined ? 'never completed' : formatLatency(latencyTicks, tickMicros);
      return [name, `${count}, ${latency}`];
    });
}

function availabilityRows({ availability }: OperationCounts): [string, string][] {
  const { answered, ended } = availability;
  if (ended === 0) return [];
  const percent = formatShortPercent(answered / ended, 1, Math.floor);
  return [['ops answered', `${percent} (${answered} of ${ended})`]];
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

/** Lists the fault steps that had no effect: on one line if they fit, and otherwise one per line. */
export function ineffectiveStepLines(
  steps: readonly Readonly<Record<'id' | 'why', string>>[],
): string[] {
  if (steps.length === 0) return [];
  const named = steps
    .slice(0, LISTED_MAX)
    .map(({ id, why }) => `${id} (${describeIdleReason(why)})`);
  const more = steps.length - named.length;
  if (more > 0) named.push(`and ${more} more`);
  const heading = 'steps that had no effect:';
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
