/** Says why a search did not inject a kind of fault that its user would expect. */

import { FAULT_KINDS, type FaultKindName } from '../../common/fault-kinds';
import { hasWal } from '../../hash-table/storage/storage-options';
import { hasPluginDisk, pluginsIn } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { possibleKinds } from '../results/coverage-report';
import { faultToleranceOf, isTolerated } from '../plan/fault-tolerance';
import { lastingFaultsOf } from '../plan/lasting-faults';
import { type FaultMode, defaultFaultMode } from '../plan/options';
import type { SearchResults } from '../results/outcomes';

const OF_DISKS: readonly FaultKindName[] = [
  'power-failure',
  'slow-disk',
  'full-disk',
  'disk-error',
  'disk-loss',
];
const RESTARTS: readonly FaultKindName[] = ['restart', 'power-failure', 'disk-loss'];

export function untriedFaultLines(
  found: SearchResults,
  scenario: Scenario,
  mode: FaultMode,
): string[] {
  if (mode === 'none' && defaultFaultMode(scenario) === 'none' && scenario.rubric === undefined)
    return [
      'No faults were generated, because the scenario has its own. Add them with --faults, or in a test with `faults: true`.',
    ];
  const { tested, coverage } = found;
  if (tested === undefined) return [];
  const possible = possibleKinds(coverage);
  // Every run of a plug-in with TCP connections splits its reads.
  const untried = FAULT_KINDS.filter(
    (kind) => kind !== 'split-read' && !tested.faults.includes(kind),
  );
  const groups = Map.groupBy(untried, (kind) => reasonFor(kind, possible, scenario, mode));
  return [...groups].flatMap(([reason, kinds]) =>
    reason === undefined ? [] : `Not injected, because ${reason}: ${kinds.join(', ')}`,
  );
}

/** Returns undefined for a kind that the user has left out, or has neither named nor any use for. */
function reasonFor(
  kind: FaultKindName,
  possible: readonly FaultKindName[],
  scenario: Scenario,
  mode: FaultMode,
): string | undefined {
  const { cluster } = scenario;
  const named = typeof mode === 'string' ? undefined : mode;
  const tolerance = faultToleranceOf(scenario, named);
  if (mode !== 'beyond' && tolerance.kinds?.includes(kind) === false) return undefined;
  const isNamed =
    named !== undefined || pluginsIn(cluster).some(({ tolerates }) => tolerates?.includes(kind));
  if (OF_DISKS.includes(kind) && !hasWal(cluster.storage) && !hasPluginDisk(cluster))
    return isNamed ? 'the nodes keep nothing on a disk' : undefined;
  if (mode !== 'beyond' && !isTolerated({ needs: [kind] }, tolerance))
    return 'the settings do not tolerate them (--beyond ignores that)';
  if (mode !== 'beyond' && RESTARTS.includes(kind) && lastingFaultsOf(scenario).stopsIntroducers)
    return "the scenario's own faults may permanently stop every introducer";
  if (possible.includes(kind)) return 'they took effect in none of these seeds';
  if (kind === 'crash') return 'the cluster has no node to spare';
  return isNamed ? 'they do not apply to this scenario' : undefined;
}
