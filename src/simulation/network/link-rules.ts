/**
 * The active link rules. No state is stored per link. A send skips rules that a later rule shadows,
 * and rules for other senders.
 */

import type { LinkRule, LinkSettings } from './links';
import {
  type FilteredMessage,
  filterOf,
  type MessageFilter,
  matchesFilter,
} from './message-filter';

interface ActiveRule {
  /** Later rules have higher numbers. */
  readonly order: number;
  readonly from: ReadonlySet<number> | 'all';
  readonly to: ReadonlySet<number> | 'all';
  readonly filter: MessageFilter;
  readonly changes: Partial<LinkSettings>;
  /**
   * Identifies the links, filter and fields. Among rules with the same subject, only the latest
   * applies.
   */
  readonly subject: string;
  /** Neighbors in the list of rules with the same subject. */
  earlier: ActiveRule | undefined;
  later: ActiveRule | undefined;
  /** Caches the latest input and result, which usually repeat. */
  last: { readonly settings: LinkSettings; readonly changed: LinkSettings } | undefined;
}

/** A rule with at most this many senders is indexed by sender. Others go in a shared list. */
const OWN_SENDERS_MAX = 100;
const NONE: readonly ActiveRule[] = [];

export class LinkRules {
  private readonly rules = new Map<string, ActiveRule>();
  private readonly latest = new Map<string, ActiveRule>();
  /** The latest rule of each subject, sorted by `order`: by sender, and in the shared list. */
  private readonly bySender = new Map<number, ActiveRule[]>();
  private readonly shared: ActiveRule[] = [];
  private count = 0;

  /** Throws if a rule with this name exists. */
  add(name: string, changes: LinkRule): void {
    if (this.rules.has(name)) throw new Error(`there is a link rule ${name} already`);
    const { from, to } = changes;
    const filter = filterOf(changes);
    const subject = JSON.stringify([from, to, filter, fieldsOf(changes)]);
    const earlier = this.latest.get(subject);
    const rule: ActiveRule = {
      order: ++this.count,
      from: setOf(from),
      to: setOf(to),
      filter,
      changes,
      subject,
      earlier,
      later: undefined,
      last: undefined,
    };
    this.rules.set(name, rule);
    if (earlier !== undefined) {
      earlier.later = rule;
      this.unindex(earlier);
    }
    this.index(rule);
  }

  /** Returns the rule's changes. Throws if no rule has this name. */
  remove(name: string): Partial<LinkSettings> {
    const rule = this.rules.get(name);
    if (rule === undefined) throw new Error(`there is no link rule ${name}`);
    this.rules.delete(name);
    const { earlier, later, changes } = rule;
    if (earlier !== undefined) earlier.later = later;
    if (later !== undefined) later.earlier = earlier;
    else {
      this.unindex(rule);
      if (earlier === undefined) this.latest.delete(rule.subject);
      else this.index(earlier);
    }
    return changes;
  }

  /** Whether an active rule has matched any message. */
  hasMatched(name: string): boolean {
    return this.rules.get(name)?.last !== undefined;
  }

  /** Applies the matching rules to a link's default settings. */
  applyTo(
    settings: LinkSettings,
    from: number,
    to: number,
    message: FilteredMessage,
  ): LinkSettings {
    if (this.rules.size === 0) return settings;
    const { shared } = this;
    const own = this.bySender.get(from) ?? NONE;
    let applied = settings;
    for (let i = 0, j = 0; i < own.length || j < shared.length;) {
      const isOwn = j === shared.length || (i < own.length && own[i]!.order < shared[j]!.order);
      const rule = isOwn ? own[i++]! : shared[j++]!;
      const isMet =
        (isOwn || has(rule.from, from)) && has(rule.to, to) && matchesFilter(message, rule.filter);
      if (isMet) applied = changedBy(rule, applied);
    }
    return applied;
  }

  private index(rule: ActiveRule): void {
    this.latest.set(rule.subject, rule);
    for (const list of this.listsOf(rule)) list.splice(indexOf(rule, list), 0, rule);
  }

  private unindex(rule: ActiveRule): void {
    for (const list of this.listsOf(rule)) list.splice(indexOf(rule, list), 1);
  }

  private listsOf({ from }: ActiveRule): ActiveRule[][] {
    if (from === 'all' || from.size > OWN_SENDERS_MAX) return [this.shared];
    return [...from].map((sender) => {
      const list = this.bySender.get(sender) ?? [];
      this.bySender.set(sender, list);
      return list;
    });
  }
}

/** Binary search for the rule's index or insertion point. */
function indexOf({ order }: ActiveRule, list: readonly ActiveRule[]): number {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (list[middle]!.order < order) low = middle + 1;
    else high = middle;
  }
  return low;
}

function fieldsOf(changes: Partial<LinkSettings>): string[] {
  const fields = Object.entries<unknown>(changes).filter(([, value]) => value !== undefined);
  return fields.map(([name]) => name).sort();
}

function setOf(nodes: readonly number[] | 'all'): ReadonlySet<number> | 'all' {
  return nodes === 'all' ? nodes : new Set(nodes);
}

function has(nodes: ReadonlySet<number> | 'all', node: number): boolean {
  return nodes === 'all' || nodes.has(node);
}

function changedBy(rule: ActiveRule, settings: LinkSettings): LinkSettings {
  if (rule.last?.settings === settings) return rule.last.changed;
  const changed = changedSettings(settings, rule.changes);
  rule.last = { settings, changed };
  return changed;
}

/** Lists every field, so that all results share one hidden class. */
function changedSettings(settings: LinkSettings, changes: Partial<LinkSettings>): LinkSettings {
  return {
    delay: changes.delay ?? settings.delay,
    loss: changes.loss ?? settings.loss,
    duplicate: changes.duplicate ?? settings.duplicate,
    reorder: changes.reorder ?? settings.reorder,
    capacity: changes.capacity ?? settings.capacity,
    cut: changes.cut ?? settings.cut,
    hold: changes.hold ?? settings.hold,
  };
}
