/**
 * Checks that reads never invent data: some write of the key must have submitted each value that a
 * read returns.
 */

import type { EventSink, ViewFor } from '../../../host/base/events';
import { Violations } from '../violations';
import { endEventKind, isAnswered } from '../../../history/operation-span';
import type { RawVerdict } from '../../../history/verdict';
import { WrittenValues } from '../../trackers/bloom-filter';
import { quoteValue } from '../../../common/quote-value';
import { formatTime } from '../../../common/time-format';

const CHECK = 'readsWereWritten';

export class ReadsWereWritten implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered'] as const;
  private readonly written = new WrittenValues();
  private readonly violations = new Violations();

  constructor(private readonly tickMicros?: number) {}

  on({ kind, id, time, data }: ViewFor<ReadsWereWritten>): void {
    const { operation, key, value } = data;
    // An atomic change in a recording has no `invoked` event.
    if (kind === 'invoked' || (kind === 'asked' && 'change' in data)) {
      if (operation !== 'read' && operation !== 'delete') this.written.add(key, value);
      return;
    }
    if (operation !== 'read' || kind !== endEventKind(data) || !isAnswered(data)) return;
    this.violations.examined++;
    // A read of a missing key returns no value to check.
    if (data.outcome === 'fail') return;
    const invented = (data.siblings ?? [value]).find((each) => !this.written.has(key, each));
    if (invented === undefined) return;
    const what = `a read of ${JSON.stringify(key)} returned ${quoteValue(invented)}`;
    const description = `${what} at ${formatTime(time, this.tickMicros)}, which was never written`;
    this.violations.add({ code: 'neverWritten', key, description }, id);
  }

  verdict(): RawVerdict {
    return this.violations.verdict(CHECK, 'every value read had been written', 'reads to check');
  }
}
