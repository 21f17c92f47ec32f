/**
 * Finds a value that a node recovered from a WAL without checksums, and that nobody wrote. Such a
 * record keeps its version, so a check that compares versions cannot tell it from an intact one.
 */

import { type RawVerdict, reportProblem } from '../../history/verdict';
import { nodeName } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import { WrittenValues } from './bloom-filter';

export class CorruptRecords implements EventSink {
  readonly kinds = ['invoked', 'proposed', 'recalled'] as const;
  private readonly written = new WrittenValues();
  private first: { readonly reason: string; readonly event: number } | undefined;

  on({ id, node, data }: ViewFor<CorruptRecords>): void {
    const { key } = data;
    if (data.kind === 'invoked') this.written.add(key, data.value);
    else if (data.kind === 'proposed')
      for (const { after = '' } of data.effects) this.written.add(key, after);
    else if (data.value !== undefined && !this.written.has(key, data.value)) {
      const what = `${nodeName(node)} recovered a corrupt value of ${JSON.stringify(key)}`;
      this.first ??= { reason: `${what}, so versions do not show what it stores`, event: id };
    }
  }

  /** Makes a pass undecided if there was such a value. */
  qualify(found: RawVerdict): RawVerdict {
    const { first } = this;
    if (first === undefined || found.verdict !== 'pass') return found;
    const doubt = reportProblem(found.check, 'unknown', 'corrupt', first.reason, [first.event]);
    return { ...found, ...doubt };
  }
}
