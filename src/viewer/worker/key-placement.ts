/** Decides whether the viewer may draw a store's keys on the built-in ring. */

import type { History } from '../../history/history';
import type { EventView } from '../../host/base/events';
import { pluginsIn, showsRecords } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';

/** `ring` is the built-in ring. With `own`, only the store's `replicasOf` can name a key's replicas. */
export type PlacementRule = 'ring' | 'own';

/** Returns undefined if the viewer cannot see what the nodes store. */
export function placementRuleOf(
  history: Pick<History, 'replayInto'>,
  { cluster }: Scenario,
): PlacementRule | undefined {
  if (!showsRecords(cluster)) return undefined;
  if (cluster.customStore === undefined) return 'ring';
  if (pluginsIn(cluster).some(({ ownsNode, ringPlace }) => ownsNode || ringPlace)) return 'own';
  // Only the first record of a run reveals whether the store has `replicasOf`.
  let rule: PlacementRule | undefined;
  const on = ({ data: { changes, placements } }: EventView<'looked'>) => {
    if (changes.length > 0) rule ??= placements.length === 0 ? 'ring' : 'own';
  };
  history.replayInto({ kinds: ['looked'], on });
  return rule ?? 'own';
}
