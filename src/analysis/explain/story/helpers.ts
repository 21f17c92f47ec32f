/** Finds the small functions that several lines call, such as `save`. Their callers say more. */

import { formatSite, type SourceSite } from '../../../runtime/process-types';
import type { Source } from './types';

const HELPER_LINES_MAX = 15;

export class Helpers {
  /** The lines that called the function of each line. */
  private readonly callers = new Map<string, Set<string>>();
  /** The first and the last line that ran in the functions that each line called. */
  private readonly extents = new Map<string, readonly [number, number]>();

  /** @param isCalled false if the caller may only have registered a callback */
  add(site: SourceSite | undefined, isCalled: boolean): void {
    const chain = stackOf(site).map(formatSite);
    const caller = chain[1];
    if (caller === undefined || caller === chain[0] || (!isCalled && !this.extents.has(caller)))
      return;
    const [first = Infinity, last = 0] = this.extents.get(caller) ?? [];
    this.extents.set(caller, [Math.min(first, site!.line), Math.max(last, site!.line)]);
    this.callers.set(chain[0]!, (this.callers.get(chain[0]!) ?? new Set<string>()).add(caller));
  }

  /** Whether a line has called one of the user's functions, and not just registered it. */
  isCaller(line: Source): boolean {
    return this.extents.has(formatSite(line));
  }

  /** Returns the line of a site or, if that is in a helper, the line that called the helper. */
  lineOf(site: SourceSite | undefined): Source | undefined {
    const stack = stackOf(site);
    const callsSmallFunction = (caller: string) => {
      const [first, last] = this.extents.get(caller)!;
      return last - first < HELPER_LINES_MAX;
    };
    const outermost = stack.findLastIndex((caller, i) => {
      const callers = [...(this.callers.get(formatSite(stack[i - 1])) ?? [])].filter(
        callsSmallFunction,
      );
      return callers.length > 1 && callers.includes(formatSite(caller));
    });
    return stack[Math.max(0, outermost)];
  }
}

/** Returns a site's line and those of its callers, innermost first. */
export function stackOf(site: SourceSite | undefined): Source[] {
  const stack = site === undefined ? [] : [site, ...(site.callers ?? [])];
  return stack.map(({ file, line }) => ({ file, line }));
}
