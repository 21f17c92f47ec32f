/** Decides whether the nodes that a membership matcher selects saw a join or a removal in time. */

import type { Episode, Watch } from '../analysis/checks/membership/member-history';
import { type Address, nodeName } from '../host/base/address';
import { addressOf, formatRunTime, names, type ObservedRun } from './observation';

/** The observers to check: `all` eligible nodes, `any` one of them, or one or more node names. */
export type By = string | readonly string[];

/** `pending` needs a longer run, and `interrupted` means that the episode ended before the deadline. */
type Status = 'met' | 'pending' | 'interrupted' | 'missed';

// Statuses combine to the first one in such a list that occurs among them.
const EVERY: readonly Status[] = ['missed', 'pending', 'interrupted', 'met'];
const EVERY_UNINTERRUPTED: readonly Status[] = ['missed', 'pending', 'met'];
const SOME: readonly Status[] = ['met', 'pending', 'interrupted', 'missed'];

function combine(order: readonly Status[], statuses: readonly Status[]): Status {
  return order.find((status) => statuses.includes(status)) ?? 'interrupted';
}

export class ObserverSelection {
  private readonly by: 'all' | 'any' | readonly Address[];
  /** How repeated starts or failures combine. Under `.not`, one that was seen refutes "no node". */
  private readonly repeated: readonly Status[];

  /** @param ignored a node that counts only if `by` names it */
  constructor(
    private readonly run: ObservedRun,
    by: By | undefined,
    private readonly within: number | undefined,
    private readonly isNot: boolean,
    private readonly ignored?: Address,
  ) {
    this.by = resolveBy(by ?? (isNot ? 'any' : 'all'), run);
    this.repeated = isNot && this.by !== 'all' ? SOME : EVERY_UNINTERRUPTED;
  }

  /** Judges all episodes together, and returns the one that shows the result. */
  judge(episodes: readonly Episode[]) {
    const statuses = episodes.map((each) => this.statusOf(each, each === episodes.at(-1)));
    const status = combine(this.repeated, statuses);
    const episode = episodes[statuses.indexOf(status)];
    const due = episode?.watches.filter((watch) => this.isDue(watch, episode)) ?? [];
    const peers = due.filter(({ observer }) => observer.node !== this.ignored);
    const unseen = peers.filter(({ seenAt }) => seenAt === undefined);
    const seen = due.filter(({ seenAt }) => seenAt !== undefined);
    return {
      result: { pass: status === 'met', isUndecided: status === 'pending' },
      episode,
      seen,
      late: seen.filter((watch) => watch.seenAt! > this.deadlineOf(watch)),
      missing: new Set(unseen.map(({ observer }) => observer.node)),
    };
  }

  /** Returns what the matcher expects, without and with `.not`, such as `every node ${claim}`. */
  describe(claim: string) {
    const { by } = this;
    if (by === 'all')
      return { expected: `every node ${claim}`, negated: `not every node ${claim}` };
    if (by === 'any') return { expected: `a node ${claim}`, negated: `no node ${claim}` };
    const negated = by.length === 1 ? `${names(by)} not` : `not all of ${names(by)}`;
    return { expected: `${names(by)} ${claim}`, negated: `${negated} ${claim}` };
  }

  private statusOf(episode: Episode, isLast: boolean): Status {
    const { by } = this;
    const due = episode.watches.filter((watch) => this.isDue(watch, episode));
    const byNode = new Map<Address, Status[]>(
      typeof by === 'string' ? [] : by.map((node) => [node, []]),
    );
    for (const watch of this.select(due)) {
      const { node } = watch.observer;
      byNode.getOrInsert(node, []).push(this.statusOfWatch(watch, episode, isLast));
    }
    const statuses = [...byNode.values()].map((each) => combine(this.repeated, each));
    return combine(by === 'any' ? SOME : EVERY, statuses);
  }

  private select(watches: readonly Watch[]): readonly Watch[] {
    const { by } = this;
    if (typeof by !== 'string') return watches.filter(({ observer }) => by.includes(observer.node));
    const peers = watches.filter(({ observer }) => observer.node !== this.ignored);
    // As in `DetectionTimes`, early removals count only if no observer had anything to detect.
    return peers.every(({ isEarly }) => isEarly) ? peers : peers.filter(({ isEarly }) => !isEarly);
  }

  /** False if the observer went down during the episode, before it saw the change or was late. */
  private isDue(watch: Watch, { endedAt }: Episode): boolean {
    const { stoppedAt } = watch.observer;
    return watch.seenAt !== undefined || stoppedAt > endedAt || stoppedAt >= this.deadlineOf(watch);
  }

  private statusOfWatch(watch: Watch, { endedAt }: Episode, isLast: boolean): Status {
    const deadline = this.deadlineOf(watch);
    if (watch.seenAt !== undefined && watch.seenAt <= deadline) return 'met';
    // Peers may still see an episode that has ended, but only `.not` would object to that.
    if (endedAt < deadline && !this.isNot) return 'interrupted';
    const hasTimeLeft = this.within !== undefined && deadline >= this.run.now;
    if (hasTimeLeft && isLast && watch.observer.stoppedAt === Infinity) return 'pending';
    return endedAt < deadline ? 'interrupted' : 'missed';
  }

  private deadlineOf({ since }: Watch): number {
    return since + (this.within ?? Infinity);
  }
}

function resolveBy(by: By, run: ObservedRun): 'all' | 'any' | Address[] {
  if (by === 'all' || by === 'any') return by;
  if (typeof by !== 'string' && !Array.isArray(by))
    throw new TypeError(`by must be "all", "any" or node names, but got ${JSON.stringify(by)}`);
  const named = (typeof by === 'string' ? [by] : by).map((name) => addressOf(name, run));
  if (named.length === 0)
    throw new TypeError('by must be "all", "any" or node names, but got an empty array');
  return named;
}

/** Formats up to five nodes with the times at which they saw a change: `n1 (tick 171), n2 (tick 172)`. */
export function formatSeen(watches: readonly Watch[], run: ObservedRun): string {
  const first = watches
    .toSorted((a, b) => a.observer.node - b.observer.node)
    .slice(0, 5)
    .map(({ observer, seenAt }) => `${nodeName(observer.node)} (${formatRunTime(seenAt!, run)})`);
  const more = watches.length > 5 ? ` and ${watches.length - 5} more` : '';
  return `${first.join(', ')}${more}`;
}
