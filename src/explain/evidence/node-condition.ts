/** Describes why a running node could not serve requests. */

import { parseAddress } from '../../host/base/address';
import type { Condition } from '../../analysis/state/node-conditions';
import type { ExplainContext } from '../model/types';
import { eventTimeOf } from '../format/times';

const DATA_LOSSES = {
  wiped: 'was wiped and restarted',
  restored: 'was restored from a partial backup',
  corrupt: 'found its data corrupt',
  outdated: 'discarded an outdated data directory',
};

/** Returns one sentence for each condition that a node was in at an event. */
export function describeConditions(node: string, event: number, context: ExplainContext): string[] {
  const conditions = context.trace.nodes.of(parseAddress(node)!, event);
  return conditions.map((condition) => `${node} ${describeCondition(condition, context)}.`);
}

function describeCondition(condition: Condition, context: ExplainContext): string {
  const when = eventTimeOf(condition, context);
  switch (condition.kind) {
    case 'rebuilding':
      return `${DATA_LOSSES[condition.cause]} at ${when}, and was still rebuilding its data from the other replicas`;
    case 'recovering':
      return `began replaying its WAL at ${when} and had not finished`;
    case 'starting':
      return condition.report === undefined
        ? `started at ${when} and had not passed its startup checks`
        : `had not passed its startup checks; at ${when} it reported "${condition.report}"`;
  }
}
