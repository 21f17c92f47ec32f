/**
 * The run that tests handoff. The cluster triples at once, so some keys get only new replicas, and no
 * other holder can make up for one that drops a key too early.
 */

import { settleTicksOf } from '../../../analysis/measures/settle-time';
import { protocolOf } from '../../../membership/protocols';
import { noticeTicksOf } from '../../../scenario/model/cluster-plugins';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import {
  blackoutOf,
  FRESH_READS,
  lossRatesOf,
  type RingPlan,
  type RingSetting,
  survivesBlackout,
} from './ring-run';
import { Writer } from './writer';

const NEW_NODES_MAX = 10;
/** No sync of a new node ends before its power fails. */
const SYNC_SHARE = 2;

export function growth(setting: RingSetting): RingPlan | undefined {
  const { scenario, random, targets, allows } = setting;
  const { nodes, membership } = scenario.cluster;
  const { maxNodes = Infinity } = protocolOf(membership);
  const length = Math.min(2 * nodes, NEW_NODES_MAX, maxNodes - nodes);
  if (length < 1 || !allows('membership')) return undefined;
  const added = Array.from({ length }, (_, i) => nodes + 1 + i);
  const draw = random.stream('search: growth');
  const writer = new Writer(draw, scenario);
  const at = writer.writeAll(targets.firstTick);
  const noticeTicks = noticeTicksOf(scenario);
  const faults: FaultStep[] = [{ id: 'generated new nodes', at, start: { nodes: added } }];
  if (survivesBlackout(setting) && draw.below(2) === 0)
    faults.push(...blackoutOf(setting, added, at + 1, at + noticeTicks, SYNC_SHARE));
  else if (allows('loss') && targets.storeMessages.length > 0) {
    const link = { loss: Math.max(...lossRatesOf(setting)) };
    faults.push({
      id: 'generated lost copies',
      at,
      link,
      messages: targets.storeMessages,
      for: noticeTicks,
    });
  }
  // A power failure can end what stabilization owes, so only time shows that the keys can be read again.
  const endTick = at + noticeTicks + settleTicksOf(scenario);
  return { faults, operations: writer.operations, endTick, quorumChecks: FRESH_READS };
}
