/** What the user's code revealed while it ran one handler call. Events do not hold any of this. */

import type { LineObserver } from '../../plugins/async/loader';
import { diffStates, snapshotOf } from '../format/state-diff';
import type { Source } from '../model/story';

/** Each line of a call costs a copy of the node's state. */
const LINES_MAX = 500;

/** The search for the line of a call. It ends with the handler, or when the line is certain. */
interface Search {
  /** Whether the call continues after a disk operation. */
  readonly isResumed: boolean;
  /** How many lines have run, and the state after the last. */
  lines: number;
  state?: unknown;
  /** Identifies the outermost function. */
  frame?: number;
}

export class CallRecord {
  /** The line that best stands for the call. */
  source: Source | undefined;
  /** If the call changed the state in a nested function, the line that called that function. */
  caller: Source | undefined;
  /** The console output, and what a boot found missing from its files. */
  readonly remarks: string[] = [];
  /** The request that the call gave up, as in `vote to n2 timed out`. */
  abandoned: string | undefined;
  /** `exact` means that the running line is the one, and `final` that no later line replaces it. */
  certainty: 'guess' | 'exact' | 'final' = 'guess';
  search: Search | undefined;

  /** Chooses the line that first changed the state, or else the last of the outermost function. */
  readonly onLine: LineObserver = (line, frame, inspect) => {
    if (this.certainty === 'exact') this.settle(line);
    const { search } = this;
    if (search === undefined || ++search.lines > LINES_MAX) return;
    const before = search.state;
    try {
      search.state = snapshotOf(inspect());
    } catch {
      // In the middle of a handler, the state may be inconsistent.
    }
    if (line === undefined) return;
    const isFirst = search.lines === 1;
    if (!isFirst && diffStates(before, search.state).length > 0) {
      if (frame !== search.frame) this.caller = line.callers?.[0];
      this.settle(line);
    } else if (!search.isResumed && (isFirst || frame === (search.frame ??= frame)))
      this.source = { file: line.file, line: line.line };
  };

  /** Takes a line of a synchronous plug-in. `locate` reads the stack, so it is called only if needed. */
  guess(locate: () => Source | undefined): void {
    if (this.search && ++this.search.lines <= LINES_MAX) this.source = locate() ?? this.source;
  }

  settle(source: Source | undefined): void {
    if (source === undefined) return;
    this.source = { file: source.file, line: source.line };
    this.certainty = 'final';
    this.search = undefined;
  }
}
