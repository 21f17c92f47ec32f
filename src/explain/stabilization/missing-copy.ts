/** Explains why a replica lacks a key, and leads to the handlers that should have sent or stored it. */

import { formatNodes } from '../../analysis/summary/describe-ring-change';
import { pluralize } from '../../common/pluralize';
import { quoteValue } from '../../common/quote-value';
import { type Address, nodeName } from '../../host/base/address';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import type { Scenario } from '../../scenario/model/scenario';
import { timeOf } from '../format/times';
import { type Explanation, headline } from '../model/types';
import { withSource } from '../render/format-source';
import {
  type Act,
  type Copy,
  CopyTrace,
  type FindLacking,
  type Lifecycle,
  type Notice,
  type Rewrite,
  type Shortage,
} from './copy-trace';
import { locate, type Row, timeline } from './timeline';

/** More holders, drops or copies than this would only repeat the first. */
const NAMED_MAX = 3;

/** Returns undefined unless a live replica has lacked the key for `minTicks` by the end of `tick`. */
export function* explainMissingCopy(
  scenario: Scenario,
  key: string,
  tick: number,
  findLacking: FindLacking,
  minTicks = 0,
): Task<Explanation | undefined> {
  const trace = new CopyTrace(scenario, key, tick, findLacking);
  yield* replay({ sinks: [trace], isEnough: () => trace.isDone });
  const [first] = [...trace.shortages]
    .filter(([, { since }]) => tick - since.time >= minTicks)
    .sort(([a], [b]) => a - b);
  if (first === undefined) return undefined;
  const report = new Report(scenario, key, trace, ...first);
  const rows = yield* locate(scenario, report.rows());
  const finding = report.finding();
  return [headline(finding, report.sentences(rows).join(' ')), timeline(scenario, finding, rows)];
}

class Report {
  private readonly name: string;
  private readonly isPlugin: boolean;
  /** The start or failure that began the shortage, if one did. */
  private readonly lifecycle: Lifecycle | undefined;
  /** The holders that have gone down since, and so cannot be blamed. */
  private readonly fallen: readonly Address[];
  /** For each other holder, its notice of the change that began the shortage. */
  private readonly notices: ReadonlyMap<Address, Notice | undefined>;
  /** The copies to the replica since then. */
  private readonly copies: readonly Copy[];

  constructor(
    private readonly scenario: Scenario,
    private readonly key: string,
    private readonly trace: CopyTrace,
    private readonly replica: Address,
    private readonly shortage: Shortage,
  ) {
    this.name = nodeName(replica);
    this.isPlugin = scenario.cluster.customStore !== undefined;
    const { since, cause, holders } = shortage;
    const lifecycle = (this.lifecycle = cause && 'kind' in cause ? cause : undefined);
    const isFailure = lifecycle?.kind === 'crashed' || lifecycle?.kind === 'left';
    const noticeOf = (holder: Address) =>
      trace.notices.find(({ id, node, added, removed }) => {
        const isOfChange = (isFailure ? removed : added).includes(lifecycle?.node ?? replica);
        return node === holder && id > since.id && isOfChange;
      });
    this.fallen = holders.filter((holder) => trace.lastLifecycle.get(holder)! > since.id);
    const standing = holders.filter((holder) => !this.fallen.includes(holder)).slice(0, NAMED_MAX);
    this.notices = new Map(standing.map((holder) => [holder, noticeOf(holder)]));
    const sent = [...trace.copies.values()].filter(
      ({ id, to, node }) => id > since.id && to === replica && node !== replica,
    );
    const withRecord = sent.filter(({ hasRecord }) => hasRecord);
    this.copies = withRecord.length > 0 ? withRecord : sent;
  }

  finding(): string {
    const { owed } = this.trace;
    const isStored = owed.copies.nodesStoring(this.key).includes(this.replica);
    const key = quoteValue(this.key);
    if (!isStored) return `${this.name} lacks ${key}.`;
    const { held } = owed.copies.keys.get(this.key)!;
    const tombstone = owed.copies.order?.tombstoneVersion(this.key);
    const holders = owed.holders(this.key);
    const isDeleted = holders.length > 0 && holders.every((node) => held.get(node) === tombstone);
    return isDeleted
      ? `${this.name} still has a value of ${key}, although the others have its tombstone.`
      : `${this.name} has an old version of ${key}.`;
  }

  sentences(rows: readonly Row[]): string[] {
    const sourceOf = ({ id }: Act) => rows.find((row) => row.id === id)?.source;
    const [regression] = this.regressions();
    if (regression !== undefined) {
      const who = `${nodeName(regression.node)} had the newer write, but at ${this.timeOf(regression)}`;
      return [`${withSource(`${who} it ${this.rewriteOf(regression)}`, sourceOf(regression))}.`];
    }
    const { holders, cause } = this.shortage;
    const held = holders.length === 0 ? 'No live node' : formatNodes(holders);
    const reactions = new Map<string, Address[]>();
    for (const [holder, notice] of this.notices) {
      const handler = withSource(this.handlerName, notice && sourceOf(notice));
      const text = this.reactionOf(holder, notice, handler);
      reactions.set(text, [...(reactions.get(text) ?? []), holder]);
    }
    const [drop] = this.drops();
    const delivered = this.copies.find(({ delivery }) => delivery !== undefined);
    const receipt = delivered && { ...delivered.delivery!, node: this.replica };
    return [
      `${withSource(this.beginning(), cause && !('kind' in cause) ? sourceOf(cause) : undefined)}.`,
      `${held} held the key then${this.fallen.length > 0 ? `, but ${formatNodes(this.fallen)} went down` : ''}.`,
      ...Array.from(reactions, ([text, nodes]) => `On ${formatNodes(nodes)}, ${text}.`),
      ...(receipt
        ? [
            `${this.name} received ${aMessage(delivered)} about the key, but ${withSource(outcomeOf(delivered), sourceOf(receipt))}.`,
          ]
        : []),
      ...(drop
        ? [
            `${withSource(`${nodeName(drop.node)} dropped the key at ${this.timeOf(drop)}`, sourceOf(drop))}, before ${this.name} had it.`,
          ]
        : []),
    ];
  }

  rows(): Row[] {
    const { name, replica, copies } = this;
    const { cause } = this.shortage;
    const owed = this.trace.owed.writes.get(this.key);
    const rows: Row[] = [];
    if (owed !== undefined && owed.event < this.shortage.since.id) {
      const input = `${formatNodes(owed.replicas)} hold ${quoteValue(this.key)}`;
      rows.push({ id: owed.event, time: owed.time, node: 0, input, effects: [], isFault: true });
    }
    const regressions = this.regressions();
    if (regressions.length > 0)
      return [
        ...rows,
        ...regressions.map((each) => ({ ...each, effects: [this.rewriteOf(each)] })),
      ];
    if (cause !== undefined && 'kind' in cause) {
      const effects = [`${name} is a replica of the key`];
      rows.push({ ...cause, input: cause.kind, effects, isFault: true });
    } else if (cause !== undefined) rows.push({ ...cause, effects: [this.rewriteOf(cause)] });
    for (const notice of this.notices.values()) {
      if (notice === undefined) continue;
      const sent = this.sentBy(notice.id);
      const exact = sent.find(({ to }) => to === replica);
      const effects = [this.describeSends(sent)];
      rows.push({ ...notice, input: this.describeNotice(notice), effects, exact: exact?.id });
    }
    const delivered = copies.find((copy) => copy.delivery !== undefined);
    // Once a copy has arrived, the other attempts add nothing.
    const later = (delivered ? [delivered] : copies).filter(
      ({ handler }) => !rows.some(({ id }) => id === handler),
    );
    for (const copy of later.length > NAMED_MAX ? [later[0]!, later.at(-1)!] : later)
      rows.push({
        ...copy,
        id: copy.handler,
        effects: [this.describeSends([copy])],
        exact: copy.id,
      });
    if (delivered !== undefined) {
      const input = `${delivered.kind} from ${nodeName(delivered.node)}`;
      rows.push({
        ...delivered.delivery!,
        node: replica,
        input,
        effects: [outcomeOf(delivered)],
      });
    }
    for (const drop of this.drops()) {
      const same = rows.findIndex(({ id }) => id === drop.id);
      const [row = { ...drop, effects: [] }] = same < 0 ? [] : rows.splice(same, 1);
      rows.push({ ...row, effects: [...row.effects, this.rewriteOf(drop)] });
    }
    return rows.sort((a, b) => a.id - b.id);
  }

  private get handlerName(): string {
    return this.isPlugin ? 'onMembershipChange' : 'the stabilizer';
  }

  private beginning(): string {
    const { cause, since } = this.shortage;
    const at = `at ${this.timeOf(since)}`;
    if (cause === undefined) return `It has lacked a newer write since ${this.timeOf(since)}`;
    if (!('kind' in cause)) return `It was a replica, but ${at} it ${this.rewriteOf(cause)}`;
    const subject = cause.node === this.replica ? 'it' : nodeName(cause.node);
    const again = subject === 'it' && cause.kind === 'restarted' ? ' again' : '';
    return `It became a replica${again} ${at}, when ${subject} ${cause.kind}`;
  }

  /** Says what a holder did for the replica, in words that holders who did the same share. */
  private reactionOf(holder: Address, notice: Notice | undefined, handler: string): string {
    const { name } = this;
    const own = this.copies.filter(({ node }) => node === holder);
    const [first] = own;
    if (first !== undefined) {
      const sender = own.some((copy) => copy.handler === notice?.id) ? handler : 'a later handler';
      return `${sender} sent ${name} ${aMessage(first)}${fateOf(own)}`;
    }
    if (notice === undefined) {
      const unnoticed = this.lifecycle ? 'the view never showed that change, and ' : '';
      return `${unnoticed}no handler sent ${name} the key`;
    }
    const { replicas = [this.replica] } = notice;
    const misplaced = replicas.includes(this.replica)
      ? ''
      : `, as the key's replicas there were ${formatNodes(replicas)}`;
    return `${handler} sent ${name} nothing about the key${misplaced}, and no later handler did`;
  }

  /** The handlers that replaced what is owed with an older record, which explains all that follows. */
  private regressions(): Rewrite[] {
    const { owed, rewrites } = this.trace;
    const { copies } = owed;
    const write = owed.writes.get(this.key);
    if (write === undefined) return [];
    const isOwed = (value: string | undefined) => {
      const order = copies.order!;
      const version =
        value === undefined
          ? order.tombstoneVersion(this.key)
          : order.valueVersion(this.key, value);
      return version !== undefined && copies.covers(version, write.version);
    };
    return rewrites
      .filter(
        ({ id, isDrop, before, value }) =>
          id > write.event && !isDrop && isOwed(before) && !isOwed(value),
      )
      .slice(0, NAMED_MAX);
  }

  /** The holders that gave up the key while the replica lacked it. */
  private drops() {
    const { since, holders } = this.shortage;
    return this.trace.rewrites
      .filter(({ id, node, isDrop }) => isDrop && id > since.id && holders.includes(node))
      .slice(0, NAMED_MAX);
  }

  private sentBy(handler: number): Copy[] {
    return [...this.trace.copies.values()].filter((copy) => copy.handler === handler);
  }

  private describeSends(sent: readonly Copy[]): string {
    const own = sent.find(({ to }) => to === this.replica);
    if (own !== undefined)
      return `sent ${own.kind} to ${this.name}${own.delivery ? '' : ' (lost)'}`;
    if (sent.length === 0) return 'sent nothing about the key';
    return `sent ${pluralize(sent.length, 'message')} about the key, only to ${formatNodes([...new Set(sent.map(({ to }) => to))])}`;
  }

  private describeNotice({ added, removed }: Notice): string {
    const parts = [
      ...(added.length > 0 ? [`joined: ${formatNodes(added)}`] : []),
      ...(removed.length > 0 ? [`removed: ${formatNodes(removed)}`] : []),
    ];
    return `${this.isPlugin ? this.handlerName : 'ring change'} {${parts.join('; ')}}`;
  }

  private rewriteOf({ isDrop, value }: Rewrite): string {
    if (isDrop) return 'dropped the key';
    return `replaced its record with ${value === undefined ? 'an older tombstone' : `the older ${quoteValue(value)}`}`;
  }

  private timeOf({ time }: { readonly time: number }): string {
    return timeOf(time, this.scenario);
  }
}

function aMessage({ kind }: Copy): string {
  return `${/^[aeiou]/i.test(kind) ? 'an' : 'a'} ${kind} message`;
}

function fateOf(copies: readonly Copy[]): string {
  if (copies.some(({ delivery }) => delivery !== undefined)) return '';
  return copies.length === 1
    ? ', which was lost and never sent again'
    : ', but every attempt was lost';
}

function outcomeOf({ hasRecord }: Copy): string {
  return hasRecord ? 'did not store the record' : 'got no message with its value';
}
