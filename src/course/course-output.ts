/**
 * Prints a scenario's announcement messages during a run. For course scenarios, it also prints a
 * line when a node starts.
 */

import { formatIdAndPort } from '../host/base/address';
import type { Scenario } from '../scenario/model/scenario';
import type { EventSink, EventView, EventName } from '../host/base/events';

/** Maximum number of node starts printed, so that large clusters do not flood the output. */
const STARTS_PRINTED_MAX = 100;

export class CourseOutput implements EventSink {
  readonly kinds: readonly EventName[];
  private starts = 0;

  constructor(
    { rubric }: Pick<Scenario, 'rubric'>,
    private readonly print: (line: string) => void,
  ) {
    // Print node starts only for course scenarios, because only tools written for the course expect
    // those lines.
    this.kinds = rubric === undefined ? ['note'] : ['started', 'note'];
  }

  on({ kind, node, data }: EventView<'started' | 'note'>): void {
    if (kind === 'started') {
      if (++this.starts > STARTS_PRINTED_MAX) {
        if (this.starts === STARTS_PRINTED_MAX + 1)
          this.print(`... (no more than ${STARTS_PRINTED_MAX} starts are listed)`);
        return;
      }
      const address = formatIdAndPort(node);
      this.print(`${node - 1}-th introduced node is assigned with the address: ${address}`);
    } else if (node === 0) this.print(data.text);
  }
}
