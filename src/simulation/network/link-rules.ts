/**
 * The active rules that override the settings of network links. No state is stored per link. Rules
 * are indexed by sender, so that sending a message evaluates only the rules that can affect it.
 */

import type { LinkRule, LinkSettings } from './links';
import {
  type FilteredMessage,
  filterOf,
  type MessageFilter,
  matchesFilter,
} from './message-filter';
import { binarySearch } from '../../common/binary-search';

interface ActiveRule {
  /** The order in which the rule was added. Later rules have higher numbers and take precedence. */
  readonly order: number;
  readonly from: ReadonlySet<number> | 'all';
  readonly to: ReadonlySet<number> | 'all';
  readonly filter: MessageFilter;
  readonly changes: LinkRule;
  /**
   * A key made of the rule's links, its message filter and the names of the settings that it
   * overrides. Among rules with the same key, only the latest applies.
   */
  readonly subject: string;
  /** The previous rule with the same `subject`. Such rules form a doubly linked list. */
  earlier: ActiveRule | undefined;
  later: ActiveRule | undefined;
  /** Caches the last link settings that this rule was applied to, and the result. */
  last: { readonly settings: LinkSettings; readonly changed: LinkSettings } | undefined;
}

/**
 * A rule that names at most this many senders is indexed under each of them. Rules with more
 * senders go in one list that is checked for every message.
 */
const OWN_SENDERS_MAX = 100;
const NONE: readonly ActiveRule[] = [];

export class LinkRules {
  private readonly rules = new Map<string, ActiveRule>();
  private readonly latest = new Map<string, ActiveRule>();
  /**
   * The rules in effect for each sender, sorted by `order`. Rules with many senders are in `shared`
   * instead.
   */
  private readonly bySender = new Map<number, ActiveRule[]>();
  private readonly shared: ActiveRule[] = [];
  private count = 0;

  /** Adds a named rule. Throws if a rule with this name exists. */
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

  /** Removes a rule, and returns the settings that it overrode. Throws if no rule has this name. */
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

  /** Whether the named rule has matched any message. */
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

  /**
   * Returns the rule that decides a setting for a message, and then the earlier ones that would give
   * it the same value. Returns nothing if the value is `false`.
   */
  deciding(
    setting: keyof LinkSettings,
    from: number,
    to: number,
    message: FilteredMessage,
  ): LinkRule[] {
    const matching = [...(this.bySender.get(from) ?? NONE), ...this.shared].filter(
      (rule) =>
        rule.changes[setting] !== undefined &&
        has(rule.from, from) &&
        has(rule.to, to) &&
        matchesFilter(message, rule.filter),
    );
    // The loop also visits the rules that it appends.
    for (const { earlier } of matching) if (earlier !== undefined) matching.push(earlier);
    const rules = matching.sort((a, b) => b.order - a.order).map(({ changes }) => changes);
    const valueOf = (rule: LinkRule) => JSON.stringify(rule[setting]);
    if (rules[0]?.[setting] === false) return [];
    const other = rules.findIndex((rule, i) => i > 0 && valueOf(rule) !== valueOf(rules[0]!));
    return other < 0 ? rules : rules.slice(0, other);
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
    return [...from].map((sender) => this.bySender.getOrInsert(sender, []));
  }
}

/** Binary search for the rule's index or insertion point. */
function indexOf({ order }: ActiveRule, list: readonly ActiveRule[]): number {
  return binarySearch(0, list.length, (i) => list[i]!.order >= order);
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

/**
 * Applies overrides to link settings. Every field is listed explicitly, so that all results share
 * one V8 hidden class.
 */
function changedSettings(settings: LinkSettings, changes: Partial<LinkSettings>): LinkSettings {
  return {
    delay: changes.delay ?? settings.delay,
    loss: changes.loss ?? settings.loss,
    duplicate: changes.duplicate ?? settings.duplicate,
    reorder: changes.reorder ?? settings.reorder,
    capacity: changes.capacity ?? settings.capacity,
    bandwidth: changes.bandwidth ?? settings.bandwidth,
    cut: changes.cut ?? settings.cut,
    hold: changes.hold ?? settings.hold,
  };
}
