/**
 * Formats a dbg.log for reading, with aligned columns, node names, and collapsed joins and
 * removals.
 */

import { type Address, nodeName, parseLoggedAddress } from '../node/address';
import { onOneLine } from '../scenario/input-error';
import type { LogEntry } from './dbg-log';
import { type LogFilter, passes } from './log-filter';
import { MembershipFold } from './membership-fold';
import { LINE_BYTES_MAX } from './read-dbg-log';

const TICK_WIDTH = 4;
const NODE_WIDTH = 5;

export class ReadableLog {
  /** Total number of entries seen. */
  entries = 0;
  private readonly fold = new MembershipFold();
  private shown = 0;
  private folded = 0;

  /**
   * @param collapsesChanges whether to collapse joins and removals
   * @param paint colors a node's name
   */
  constructor(
    private readonly filter: LogFilter,
    private readonly foldsChanges: boolean,
    private readonly paint: (node: Address, name: string) => string,
  ) {}

  /** Formats an entry, or returns undefined if it is collapsed or filtered out. */
  lineOf(entry: LogEntry): string | undefined {
    this.entries++;
    if (!passes(entry, this.filter)) return undefined;
    if (this.foldsChanges && this.fold.add(entry)) {
      this.folded++;
      return undefined;
    }
    this.shown++;
    const tick = String(entry.time).padStart(TICK_WIDTH);
    return `${tick}  ${this.nodeOf(entry)}  ${onOneLine(entry.text)}`;
  }

  /** The summary of collapsed entries, to print after all other lines. */
  foldedLines(): string[] {
    const lines = this.fold.lines().map(({ node, text }) => `${this.named(node)}  ${text}`);
    return lines.length === 0 ? [] : ['', 'Joins and removals, and their ticks:', ...lines, ''];
  }

  /**
   * Returns one line that says how much of the log was shown.
   * @param malformed number of malformed lines
   * @param tooLong number of lines skipped for their length
   */
  verdict(outOfForm: number, tooLong: number): string {
    const { shown, entries, folded } = this;
    const { leftOut } = this.fold;
    const remarks = [
      ...(folded > 0 ? [`${folded} collapsed (--all shows them)`] : []),
      ...(leftOut > 0 ? [`${leftOut} of these omitted (too many nodes)`] : []),
      ...(tooLong > 0 ? [`${tooLong} longer than ${LINE_BYTES_MAX} bytes skipped`] : []),
      ...(outOfForm > 0 ? [`${outOfForm} malformed`] : []),
    ];
    return `${[`${shown} of ${entries} lines shown`, ...remarks].join(', ')}.`;
  }

  private nodeOf({ address }: LogEntry): string {
    const node = parseLoggedAddress(address);
    return node === undefined ? onOneLine(address).padEnd(NODE_WIDTH) : this.named(node);
  }

  private named(node: Address): string {
    return this.paint(node, nodeName(node).padEnd(NODE_WIDTH));
  }
}
