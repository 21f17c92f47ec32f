/**
 * The rules that stand, and what they make of a link. Nothing is kept for a link. A rule costs nothing
 * while a later one about the same links changes the same, nor what is sent by others than its senders.
 */

import type { LinkRule, LinkSettings } from './links';
import { type FilteredMessage, filterOf, type MessageFilter, passes } from './message-filter';

interface StandingRule {
  /** The later a rule came, the higher. */
  readonly order: number;
  readonly from: ReadonlySet<number> | 'all';
  readonly to: ReadonlySet<number> | 'all';
  readonly filter: MessageFilter;
  readonly changes: Partial<LinkSettings>;
  /** What rules have in common of which only the latest matters: their messages, and what they change. */
  readonly subject: string;
  /** Those before and after it of the same subject. */
  earlier: StandingRule | undefined;
  later: StandingRule | undefined;
  /** The settings that it changed last, and into what: mostly they are the same again. */
  last: { readonly settings: LinkSettings; readonly changed: LinkSettings } | undefined;
}

/** A rule about so many senders stands in a list for each of them; one about more, among those for all. */
const OWN_SENDERS_MAX = 100;
const NONE: readonly StandingRule[] = [];

export class LinkRules {
  private readonly rules = new Map<string, StandingRule>();
  private readonly latest = new Map<string, StandingRule>();
  /** The latest of each subject, in their order: those about a few senders, and the others. */
  private readonly ofSender = new Map<number, StandingRule[]>();
  private readonly ofMany: StandingRule[] = [];
  private count = 0;

  /** Throws if there is one of the name. */
  add(name: string, changes: LinkRule): void {
    if (this.rules.has(name)) throw new Error(`there is a link rule ${name} already`);
    const { from, to } = changes;
    const filter = filterOf(changes);
    const subject = JSON.stringify([from, to, filter, fieldsOf(changes)]);
    const earlier = this.latest.get(subject);
    const rule: StandingRule = {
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
      this.takeOut(earlier);
    }
    this.putIn(rule);
  }

  /** Returns what the rule changed; throws if there is none of the name. */
  remove(name: string): Partial<LinkSettings> {
    const rule = this.rules.get(name);
    if (rule === undefined) throw new Error(`there is no link rule ${name}`);
    this.rules.delete(name);
    const { earlier, later, changes } = rule;
    if (earlier !== undefined) earlier.later = later;
    if (later !== undefined) later.earlier = earlier;
    else {
      this.takeOut(rule);
      if (earlier === undefined) this.latest.delete(rule.subject);
      else this.putIn(earlier);
    }
    return changes;
  }

  /** Whether a rule that stands has changed anything for a message yet. */
  hasMet(name: string): boolean {
    return this.rules.get(name)?.last !== undefined;
  }

  /** What holds for a message on a link that would have these settings without rules. */
  applyTo(
    settings: LinkSettings,
    from: number,
    to: number,
    message: FilteredMessage,
  ): LinkSettings {
    if (this.rules.size === 0) return settings;
    const { ofMany } = this;
    const own = this.ofSender.get(from) ?? NONE;
    let applied = settings;
    for (let i = 0, j = 0; i < own.length || j < ofMany.length;) {
      const isOwn = j === ofMany.length || (i < own.length && own[i]!.order < ofMany[j]!.order);
      const rule = isOwn ? own[i++]! : ofMany[j++]!;
      const isMet =
        (isOwn || has(rule.from, from)) && has(rule.to, to) && passes(message, rule.filter);
      if (isMet) applied = changedBy(rule, applied);
    }
    return applied;
  }

  private putIn(rule: StandingRule): void {
    this.latest.set(rule.subject, rule);
    for (const list of this.listsOf(rule)) list.splice(placeOf(rule, list), 0, rule);
  }

  private takeOut(rule: StandingRule): void {
    for (const list of this.listsOf(rule)) list.splice(placeOf(rule, list), 1);
  }

  private listsOf({ from }: StandingRule): StandingRule[][] {
    if (from === 'all' || from.size > OWN_SENDERS_MAX) return [this.ofMany];
    return [...from].map((sender) => {
      const list = this.ofSender.get(sender) ?? [];
      this.ofSender.set(sender, list);
      return list;
    });
  }
}

/** Where a rule is in a list, or would be. */
function placeOf({ order }: StandingRule, list: readonly StandingRule[]): number {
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

function changedBy(rule: StandingRule, settings: LinkSettings): LinkSettings {
  if (rule.last?.settings === settings) return rule.last.changed;
  const changed = changedSettings(settings, rule.changes);
  rule.last = { settings, changed };
  return changed;
}

/** Spelled out: one shape of object for all. */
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
