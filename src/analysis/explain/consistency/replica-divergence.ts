/**
 * Explains why the replicas of a key diverge at the end of a run: the version each one holds, and
 * why the stale ones lack the newest write.
 */

import { nodeName } from '../../../host/base/address';
import { compareTimes, compareVersions } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import type { EventView } from '../../../host/base/events';
import { marksOfOperation } from '../operations/describe-attempt';
import type { EventAnalysis, Explainer, Section, ExplainContext } from '../types';
import { hintsSection } from '../hints/describe-hints';
import type { HintTracker } from '../hints/hint-tracker';
import type { Holding, KeyHolders } from './key-holders';
import { joinWithAnd } from '../format/join-with-and';
import { MissedWrite } from './missed-write';
import { eventTimeOf, timeOf } from '../times';
import { describeOperation, quoteValue } from '../format/describe-event';
import type { RecordedWrite } from '../../state/write-versions';
import type { DiagramMark } from '../diagram/model';

/** Where a key should be stored, and where else it is stored. */
export interface KeyPlacement {
  readonly key: string;
  /** The key's replicas that are up. */
  readonly replicas: readonly string[];
  /** Live nodes that hold the key but are not its replicas. */
  readonly strays: readonly string[];
  /** Total number of keys whose replicas diverge. */
  readonly keys: number;
}

export class ReplicaDivergenceExplainer implements Explainer {
  private readonly missed: MissedWrite;
  /** The tick at which each node last stored the newest version. */
  private readonly had = new Map<string, number>();

  /**
   * @param newest the write that produced the newest version held by any node
   * @param kept hints for the key, if hinted handoff is enabled
   */
  constructor(
    private readonly newest: RecordedWrite,
    private readonly placement: KeyPlacement,
    private readonly holders: KeyHolders,
    kept: HintTracker | undefined,
  ) {
    this.missed = new MissedWrite(newest.result, placement.key, kept);
  }

  on(event: EventView, sendOrder: () => number): void {
    this.missed.on(event, sendOrder);
    if (event.kind !== 'served' && event.kind !== 'copied' && event.kind !== 'recalled') return;
    const { key, version } = event.data;
    const isNewest = compareVersions(version, this.newest.result.version) === 0;
    if (key === this.placement.key && isNewest) this.had.set(nodeName(event.node), event.time);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { missed, newest, placement } = this;
    const { replicas, strays } = placement;
    const behind = replicas.filter((node) => this.isBehind(node));
    const { operation } = newest.result;
    return {
      why: this.reason(behind, context),
      parts: [
        {
          title: this.title(),
          lines: this.held().map((one) => this.describeHolding(one, context)),
        },
        missed.writePathSection(`Write path of the newest ${operation}`, context),
        hintsSection(missed.operationTrace.hints(), context),
        this.divergenceSection(behind, context),
      ],
      marks: [...this.endMarks(context), ...marksOfOperation(missed.operationTrace, context)],
      nodes: [...behind, ...strays, ...missed.nodes(), ...replicas],
    };
  }

  private reason(behind: readonly string[], { scenario }: ExplainContext): string {
    const { key, strays } = this.placement;
    const name = quoteValue(key);
    const older = behind.length === 0 ? [] : [`${joinWithAnd(behind)} did not have this version`];
    const kept =
      strays.length === 0 ? [] : [`${joinWithAnd(strays)} still held ${name} without owning it`];
    return `When the run ended at ${timeOf(scenario.durationTicks, scenario)}, ${[...older, ...kept].join(', and ')}.`;
  }

  private title(): string {
    const { key, keys } = this.placement;
    const first = keys === 1 ? '' : ` (the first of ${keys} divergent keys)`;
    return `Final state of ${quoteValue(key)}${first}`;
  }

  private versionOf(node: string): Version | undefined {
    return this.holders.holdings.get(node)?.version;
  }

  private isBehind(node: string): boolean {
    const version = this.versionOf(node);
    return version === undefined || compareVersions(version, this.newest.result.version) < 0;
  }

  /** Returns the state of each node that holds or should hold the key, up-to-date nodes first. */
  private held(): (readonly [node: string, holding: Holding | undefined])[] {
    const { replicas, strays } = this.placement;
    const nodes = [...replicas, ...strays];
    const order = nodes.sort((a, b) => Number(this.isBehind(a)) - Number(this.isBehind(b)));
    return order.map((node) => [node, this.holders.holdings.get(node)]);
  }

  private describeHolding(
    [node, holding]: readonly [string, Holding | undefined],
    context: ExplainContext,
  ): string {
    const heard = this.holders.lastSeen.get(node);
    const last =
      heard === undefined
        ? 'It never saw the key'
        : `It last saw the key at ${eventTimeOf(heard, context)}`;
    if (holding === undefined) return `${node}: no value. ${last}.`;
    const { version, how } = holding;
    const when = eventTimeOf(holding, context);
    if (version === undefined) return `${node}: no value; it ${how} at ${when}. ${last}.`;
    return `${node}: ${this.valueOf(version)}, ${this.nameOf(version)}, stored at ${when}. ${last}.`;
  }

  /**
   * Formats a version as `version 30000`. Appends the storage ID if another node holds a different
   * version with the same timestamp.
   */
  private nameOf(of: Version): string {
    const { timestamp, logical, storageId } = of;
    const isTie = this.held().some(([, holding]) => {
      const { version } = holding ?? {};
      if (version === undefined || version.storageId === storageId) return false;
      return compareTimes(version, of) === 0;
    });
    const time = logical === undefined ? `${timestamp}` : `${timestamp}+${logical}`;
    return `version ${time}${isTie ? ` (storage ID ${storageId})` : ''}`;
  }

  /** Describes a version's value and origin: `"new" from the update of "k" (request 2)`. */
  private valueOf(version: Version): string {
    const write = this.holders.writes.of(version)?.result;
    if (write === undefined) return 'a value of unknown origin';
    const what = write.operation === 'delete' ? 'a tombstone' : quoteValue(write.value);
    return `${what} from the ${describeOperation(write)}`;
  }

  /** Explains why each stale replica lacks the newest version. */
  private divergenceSection(behind: readonly string[], context: ExplainContext): Section {
    const { missed } = this;
    const lines = behind.map((node) => {
      const had = this.had.get(node);
      if (had !== undefined) return this.describeLostVersion(node, had, context);
      return missed.explainMissingWrite(node, Infinity, context);
    });
    return { role: 'cause', title: 'Why the replicas diverged', lines };
  }

  /** Describes a node that stored the newest version and later overwrote or lost it. */
  private describeLostVersion(node: string, since: number, context: ExplainContext): string {
    const holding = this.holders.holdings.get(node)!;
    const { version, how } = holding;
    const change = version === undefined ? how : `overwrote it with ${this.valueOf(version)}`;
    return `${node} had the newest version at ${timeOf(since, context)} but ${change} at ${eventTimeOf(holding, context)}.`;
  }

  /** Returns the entries for the diagram's last row, which shows each node's final value. */
  private endMarks({ scenario }: ExplainContext): DiagramMark[] {
    return this.held().map(([node, holding]) => {
      const version = holding?.version;
      const write = version === undefined ? undefined : this.holders.writes.of(version)?.result;
      const value = write?.operation === 'delete' ? 'deleted' : quoteValue(write?.value ?? '?');
      const text = version === undefined ? 'no value' : value;
      return { time: scenario.durationTicks, node, text, weight: 4 };
    });
  }
}
