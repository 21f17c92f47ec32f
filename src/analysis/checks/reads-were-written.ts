/** Checks that every value returned by a read was submitted to a coordinator for that key. */

import type { CompletedEvent } from '../../node/store/store-events';
import type { EventSink, EventView } from '../../node/events';
import { Findings } from './findings';
import { endOf } from '../../history/operation-span';
import type { Judged } from '../../history/verdict';
import { WrittenValues } from './written-values';

const CHECK = 'readsWereWritten';

export class ReadsWereWritten implements EventSink {
  readonly kinds = ['invoked', 'completed', 'answered'];
  private readonly written = new WrittenValues();
  private readonly findings = new Findings();

  on({ kind, id, time, data }: EventView): void {
    const told = data as CompletedEvent;
    const { operation, key, value } = told;
    if (kind === 'invoked') {
      if (operation !== 'read' && operation !== 'delete') this.written.add(key, value);
      return;
    }
    if (operation !== 'read' || kind !== endOf(told) || told.outcome === 'unknown') return;
    this.findings.hasJudged = true;
    // A failed read returns no value to check.
    if (told.outcome === 'fail') return;
    if (this.written.has(key, value)) return;
    const what = `a read of ${JSON.stringify(key)} returned ${JSON.stringify(value)}`;
    this.findings.add(`${what} at tick ${time}, which was never written`, id);
  }

  verdict(): Judged {
    return this.findings.verdict(CHECK, 'every value read had been written', 'reads to check');
  }
}
