/** Extracts the length of each node's CPU queue over time. */

import type { History } from '../../history/history';
import { allNodes, nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';

export interface QueueLengths {
  readonly label: string;
  readonly times: number[];
  readonly values: number[];
}

/** A length is known whenever the node finishes a message. A node that goes down loses its queue. */
export function queueLengths(history: History, { cluster }: Scenario): QueueLengths[] {
  if (cluster.cpu === undefined) return [];
  const queues = allNodes(cluster.nodes).map((node): QueueLengths => ({
    label: nodeName(node),
    times: [],
    values: [],
  }));
  const on = ({ kind, node, time, data }: EventView) => {
    const length = kind === 'delivered' ? data?.queued : 0;
    const queue = queues[node - 1];
    if (queue === undefined || length === undefined || length === queue.values.at(-1)) return;
    queue.times.push(time);
    queue.values.push(length);
  };
  history.replayInto({ kinds: ['delivered', 'crashed', 'stopped'], on });
  return queues;
}
