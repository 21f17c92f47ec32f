/**
 * Formats a dbg.log for reading, with aligned columns, node names, and collapsed joins and
 * removals.
 */

import { type Address, nodeName, parseLoggedAddress } from '../host/base/address';
import { escapeControlCharacters } from '../common/input-error';
import type { LogEntry } from './dbg-log';
import { type LogFilter, matchesFilter } from './log-filter';
import { MembershipSummary } from './membership-summary';
import { LINE_BYTES_MAX } from './dbg-log-reader';

const TICK_WIDTH = 4;
const NODE_WIDTH = 5;

export class ReadableLog {
  /** Total number of entries seen. */
  entries = 0;
  private readonly membership = new MembershipSummary();
  private shown = 0;
  private collapsed = 0;

  /**
   * @param collapsesChanges whether to collapse joins and removals
   * @param paint colors a node's name
   */
  constructor(
    private readonly filter: LogFilter,
    private readonly collapsesChanges: boolean,
    private readonly paint: (node: Address, name: string) => string,
  ) {}

  /** Formats an entry, or returns undefined if it is collapsed or filtered out. */
  formatEntry(entry: LogEntry): string | undefined {
    this.entries++;
    if (!matchesFilter(entry, this.filter)) return undefined;
    if (this.collapsesChanges && this.membership.add(entry)) {
      this.collapsed++;
      return undefined;
    }
    this.shown++;
    const tick = String(entry.time).padStart(TICK_WIDTH);
    return `${tick}  ${this.nodeOf(entry)}  ${escapeControlCharacters(entry.text)}`;
  }

  /** Returns the per-node summary of joins and removals, to print after all other lines. */
  collapsedLines(): string[] {
    const lines = this.membership
      .lines()
      .map(({ node, text }) => `${this.formatNode(node)}  ${text}`);
    return lines.length === 0 ? [] : ['', 'Joins and removals, and their ticks:', ...lines, ''];
  }

  /**
   * Returns one line that says how much of the log was shown.
   * @param malformed number of malformed lines
   * @param tooLong number of lines skipped for their length
   */
  summaryLine(malformed: number, tooLong: number): string {
    const { shown, entries, collapsed } = this;
    const { omitted } = this.membership;
    const remarks = [
      ...(collapsed > 0 ? [`${collapsed} collapsed (--all shows them)`] : []),
      ...(omitted > 0 ? [`${omitted} of these omitted (too many nodes)`] : []),
      ...(tooLong > 0 ? [`${tooLong} longer than ${LINE_BYTES_MAX} bytes skipped`] : []),
      ...(malformed > 0 ? [`${malformed} malformed`] : []),
    ];
    return `${[`${shown} of ${entries} lines shown`, ...remarks].join(', ')}.`;
  }

  private nodeOf({ address }: LogEntry): string {
    const node = parseLoggedAddress(address);
    return node === undefined
      ? escapeControlCharacters(address).padEnd(NODE_WIDTH)
      : this.formatNode(node);
  }

  private formatNode(node: Address): string {
    return this.paint(node, nodeName(node).padEnd(NODE_WIDTH));
  }
}
