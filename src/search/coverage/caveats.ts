/** What a search left untested, which its report states even if every run passed. */

import type { FaultKindName } from '../../common/fault-kinds';
import type { Lan } from '../../runtime/machine/lan';
import { pluginsIn } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { faultToleranceOf, isTolerated } from '../plan/fault-tolerance';

/** The most causes of refused connections that a run reports. */
const REFUSALS_MAX = 3;

export const CAVEAT_KINDS = [
  'asWritten',
  'undecidedAsWritten',
  'unevaluated',
  'idleStep',
  'blindProperty',
  'waiting',
  'noChecks',
  // Only saved searches up to format version 8 have this one.
  'noSteps',
  'noWithFaults',
  'noOrderRuns',
  'unconfirmed',
  'untestedSyncs',
  'sampled',
  'noPowerFailures',
  'connected',
  'refused',
  'unlikeLinux',
  'halfOpen',
  'knownFailure',
  'unfiredLine',
  'onlyInjected',
  'notUpgraded',
  'unfinishedStep',
] as const;
type CaveatKind = (typeof CAVEAT_KINDS)[number];

export interface Caveat {
  readonly kind: CaveatKind;
  /** The check, step, plug-in or source location. Empty if the caveat concerns the whole run. */
  readonly subject: string;
  readonly runs: number;
}

/** Returns the caveats of one run. */
export function caveatsOf(kind: CaveatKind, subjects: readonly string[] = ['']): Caveat[] {
  return Array.from(new Set(subjects), (subject) => ({ kind, subject, runs: 1 }));
}

const FOR_ORDER_RUNS =
  'most need `delay` under `tolerates`; see docs/reference/generated-faults.md';
const FOR_POWER = 'add `power-failure` to `tolerates`, and ';
const FOR_CHANGES = 'stop the clients earlier to see every change';

/** @param all the number of runs in the search */
export function caveatLines(caveats: readonly Caveat[], all: number): string[] {
  const line = (title: string, wanted: CaveatKind, minRuns = 1) => {
    const subjects = caveats
      .filter(({ kind, runs }) => kind === wanted && runs >= minRuns)
      .map(({ subject, runs }) => subject + (runs < all ? ` (${runs} of ${all} runs)` : ''));
    return subjects.length === 0 ? [] : [`${title}: ${subjects.join(', ')}`];
  };
  const forPower = caveats.some(({ kind }) => kind === 'noPowerFailures') ? FOR_POWER : '';
  return [
    ...line('Undecided on the scenario as written', 'undecidedAsWritten'),
    ...line('Checks that had nothing to evaluate in any run', 'unevaluated', all),
    ...line('Steps that did not finish', 'unfinishedStep'),
    ...line('Servers that no run upgraded', 'notUpgraded', all),
    ...line('Failures in the explorer that the simulator did not confirm', 'unconfirmed'),
    ...line(`Checks that only took samples (${FOR_CHANGES})`, 'sampled', all),
    ...line('Code that can behave differently outside the simulation', 'unlikeLinux'),
    ...(caveats.some(({ kind }) => kind === 'onlyInjected')
      ? ['No faults were generated, because the client called inject but not withFaults.']
      : []),
    ...line('Programs that were still waiting at the end', 'waiting'),
    ...line(`Plug-ins without order runs (${FOR_ORDER_RUNS})`, 'noOrderRuns', all),
    ...line(
      `Plug-ins whose syncs no power failure can interrupt (${forPower}set \`disk.fsync\`)`,
      'untestedSyncs',
      all,
    ),
  ];
}

/** Returns one line for each entry of `knownFailures`. */
export function knownFailureLines(caveats: readonly Caveat[], all: number): string[] {
  return caveats
    .filter(({ kind }) => kind === 'knownFailure')
    .map(({ subject, runs }) => {
      const count = runs === 0 ? 'matched nothing' : `occurred in ${runs} of ${all} runs`;
      return `The known failure ${JSON.stringify(subject)} ${count}.`;
    });
}

/** Returns what the networks of a run have noticed. */
export function networkCaveats(lans: readonly Lan[]): Caveat[] {
  return lans.flatMap(({ hasConnected, refusals, differences }) => [
    ...(hasConnected
      ? caveatsOf('connected')
      : caveatsOf('refused', [...refusals].slice(0, REFUSALS_MAX))),
    ...caveatsOf('unlikeLinux', [...differences]),
  ]);
}

/** Machines that never reach each other can hardly violate a property. */
export function connectionWarnings(caveats: readonly Caveat[]): string[] {
  const [commonest] = caveats
    .filter(({ kind }) => kind === 'refused')
    .toSorted((a, b) => b.runs - a.runs);
  if (commonest === undefined || caveats.some(({ kind }) => kind === 'connected')) return [];
  return [`no connections between machines succeeded in any run: ${commonest.subject}`];
}

/** Names the plug-ins with a disk, unless the power can fail while one of their syncs is pending. */
export function untestedSyncs(scenario: Scenario): Caveat[] {
  const { cluster, disk } = scenario;
  const allows = (kind: FaultKindName) =>
    isTolerated({ needs: [kind] }, faultToleranceOf(scenario));
  const takesTime = disk.latencyTicks + (disk.fsyncTicks ?? 0) > 0;
  const names = pluginsIn(cluster).flatMap(({ name, usesDisk }) =>
    !usesDisk || (allows('power-failure') && (takesTime || allows('slow-disk'))) ? [] : name,
  );
  const intolerant = allows('power-failure') ? [] : names;
  return [...caveatsOf('untestedSyncs', names), ...caveatsOf('noPowerFailures', intolerant)];
}
