/** Finds the small functions that several lines call, such as `save`. Their callers say more. */

import { formatSite, pathOf, type SourceSite } from '../../runtime/process-types';
import type { Source } from '../model/story';

const HELPER_LINES_MAX = 15;

export class Helpers {
  /** For a line and each line of its paths, the lines that called the function of the latter. */
  private readonly callers = new Map<string, Set<string>>();
  /** The first and the last line that ran in the functions that each line called. */
  private readonly extents = new Map<string, readonly [number, number]>();
  /** The lines that registered a handler: a callback with which a turn began. */
  private readonly registrations = new Set<string>();

  /** @param isCalled false if the caller may only have registered a callback */
  add(site: SourceSite, isCalled: boolean): void {
    const path = pathOf(site).map(formatSite);
    const [line, caller] = path;
    for (let i = 1; i < path.length; i++) {
      const key = `${line!} ${path[i - 1]!}`;
      if (path[i] !== path[i - 1])
        this.callers.set(key, (this.callers.get(key) ?? new Set<string>()).add(path[i]!));
    }
    if (caller === undefined || caller === line || (!isCalled && !this.extents.has(caller))) return;
    const [first = Infinity, last = 0] = this.extents.get(caller) ?? [];
    this.extents.set(caller, [Math.min(first, site.line), Math.max(last, site.line)]);
  }

  /** Adds each line of a path, for code whose other lines are unknown. */
  addPath(site: SourceSite | undefined): void {
    const path = pathOf(site);
    for (const [i, line] of path.entries()) this.add({ ...line, callers: path.slice(i + 1) }, true);
  }

  addHandler({ callers }: SourceSite): void {
    this.registrations.add(formatSite(callers?.[0]));
  }

  /** Returns a site's path up to its handler. What set a timer or started a server says little. */
  withinHandler(site: SourceSite | undefined): Source[] {
    const stack = stackOf(site);
    const end = stack.findIndex((each, i) => i > 0 && this.registrations.has(formatSite(each)));
    return end < 0 ? stack : stack.slice(0, end);
  }

  /** Whether a line has called one of the user's functions, and not just registered it. */
  isCaller(line: Source): boolean {
    return this.extents.has(formatSite(line));
  }

  /** Returns the line of a site or, if that is in a helper, the line that called the helper. */
  lineOf(site: SourceSite | undefined): Source | undefined {
    const stack = this.withinHandler(site);
    const callsSmallFunction = (caller: string) => {
      const [first = 0, last = Infinity] = this.extents.get(caller) ?? [];
      return last - first < HELPER_LINES_MAX;
    };
    let [line] = stack;
    // A caller says more only if the line is also reached without it, unlike a wrapper's callback.
    for (const [i, caller] of stack.slice(1).entries()) {
      const all = this.callers.get(`${formatSite(line)} ${formatSite(stack[i])}`) ?? [];
      const callers = [...all].filter(callsSmallFunction);
      if (callers.length > 1 && callers.includes(formatSite(caller))) line = caller;
    }
    return line;
  }
}

/** Returns a site's line and those of its callers, innermost first. */
export function stackOf(site: SourceSite | undefined): Source[] {
  return pathOf(site).map(({ file, line }) => ({ file, line }));
}
