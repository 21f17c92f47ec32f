/** Joins the like events of one handler, which a caption reports as one. */

import type { SimulationEvent } from '../../../history/event';
import type { History } from '../../../history/history';
import type { Happening } from './claim';

export function happeningOf(history: History, event: SimulationEvent): Happening {
  const { id, kind, cause, node } = event;
  const members = 'member' in event ? [event.member] : [];
  for (let i = id - 2; cause > 0 && history.at(i)?.cause === cause; i--) {
    const each = history.at(i)!;
    if (each.kind === kind && each.node === node && 'member' in each && each.member !== node)
      members.unshift(each.member);
  }
  return { event, members };
}
