/**
 * Explains why the replicas of a key diverge at the end of a run: the version each one holds, and
 * why the stale ones lack the newest write.
 */

import { nodeName } from '../../node/address';
import { compareTimes, compareVersions, type Version } from '../../node/store/record';
import type { EventView } from '../../node/events';
import { marksOfStory } from './attempt-words';
import type { Awaited, Explainer, Mark, Part, Context } from './explained';
import { hintsPart } from './hint-words';
import type { KeptHints } from './kept-hints';
import type { Holding, KeyHolders } from './key-holders';
import { listed } from './listed';
import { MissedWrite } from './missed-write';
import { eventTimeOf, timeOf } from './times';
import { operationOf, quoted } from './words';
import type { Write } from './write-versions';

/** Where a key should be stored, and where else it is stored. */
export interface Placing {
  readonly key: string;
  /** The key's replicas that are up. */
  readonly replicas: readonly string[];
  /** Live nodes that hold the key but are not its replicas. */
  readonly strays: readonly string[];
  /** Total number of keys whose replicas diverge. */
  readonly keys: number;
}

export class ReplicasDiffer implements Explainer {
  private readonly missed: MissedWrite;
  /** The tick at which each node last stored the newest version. */
  private readonly had = new Map<string, number>();

  /**
   * @param newest the write that produced the newest version held by any node
   * @param kept hints for the key, if hinted handoff is enabled
   */
  constructor(
    private readonly newest: Write,
    private readonly placing: Placing,
    private readonly holders: KeyHolders,
    kept: KeptHints | undefined,
  ) {
    this.missed = new MissedWrite(newest.told, placing.key, kept);
  }

  on(event: EventView, sendOrder: () => number): void {
    this.missed.on(event, sendOrder);
    if (!['served', 'copied', 'recalled'].includes(event.kind)) return;
    const { key, version } = event.data as { readonly key: string; readonly version: Version };
    const isNewest = compareVersions(version, this.newest.told.version) === 0;
    if (key === this.placing.key && isNewest) this.had.set(nodeName(event.node), event.time);
  }

  awaited(context: Context): Awaited {
    const { missed, newest, placing } = this;
    const { replicas, strays } = placing;
    const behind = replicas.filter((node) => this.isBehind(node));
    const { operation } = newest.told;
    return {
      why: this.reason(behind, context),
      parts: [
        { title: this.title(), lines: this.held().map((one) => this.inWords(one, context)) },
        missed.whoTook(`Write path of the newest ${operation}:`, context),
        hintsPart(missed.story.hints(), context),
        this.missingPart(behind, context),
      ],
      marks: [...this.endMarks(context), ...marksOfStory(missed.story, context)],
      nodes: [...behind, ...strays, ...missed.nodes(), ...replicas],
    };
  }

  private reason(behind: readonly string[], { scenario }: Context): string {
    const { key, strays } = this.placing;
    const name = quoted(key);
    const older = behind.length === 0 ? [] : [`${listed(behind)} did not have this version`];
    const kept =
      strays.length === 0 ? [] : [`${listed(strays)} still held ${name} without owning it`];
    return `When the run ended at ${timeOf(scenario.durationTicks, scenario)}, ${[...older, ...kept].join(', and ')}.`;
  }

  private title(): string {
    const { key, keys } = this.placing;
    const first = keys === 1 ? '' : ` (the first of ${keys} divergent keys)`;
    return `Final state of ${quoted(key)}${first}:`;
  }

  private versionOf(node: string): Version | undefined {
    return this.holders.holdings.get(node)?.version;
  }

  private isBehind(node: string): boolean {
    const version = this.versionOf(node);
    return version === undefined || compareVersions(version, this.newest.told.version) < 0;
  }

  /** Returns the state of each node that holds or should hold the key, up-to-date nodes first. */
  private held(): (readonly [node: string, holding: Holding | undefined])[] {
    const { replicas, strays } = this.placing;
    const nodes = [...replicas, ...strays];
    const order = nodes.sort((a, b) => Number(this.isBehind(a)) - Number(this.isBehind(b)));
    return order.map((node) => [node, this.holders.holdings.get(node)]);
  }

  private inWords(
    [node, holding]: readonly [string, Holding | undefined],
    context: Context,
  ): string {
    const heard = this.holders.heard.get(node);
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

  /** Formats a version as `version 30000`, adding the storage id if that breaks a timestamp tie. */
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
    const told = this.holders.writes.of(version)?.told;
    if (told === undefined) return 'a value of unknown origin';
    const what = told.operation === 'delete' ? 'a tombstone' : quoted(told.value);
    return `${what} from the ${operationOf(told)}`;
  }

  /** Explains why each stale replica lacks the newest version. */
  private missingPart(behind: readonly string[], context: Context): Part {
    const { missed } = this;
    const lines = behind.map((node) => {
      const had = this.had.get(node);
      if (had !== undefined) return this.lostInWords(node, had, context);
      return missed.whyNot(node, Infinity, context);
    });
    return { title: 'Why the replicas diverged:', lines };
  }

  /** Describes a node that stored the newest version and later overwrote or lost it. */
  private lostInWords(node: string, since: number, context: Context): string {
    const holding = this.holders.holdings.get(node)!;
    const { version, how } = holding;
    const change = version === undefined ? how : `overwrote it with ${this.valueOf(version)}`;
    return `${node} had the newest version at ${timeOf(since, context)} but ${change} at ${eventTimeOf(holding, context)}.`;
  }

  /** Marks each node's final value in the last row of the diagram. */
  private endMarks({ scenario }: Context): Mark[] {
    return this.held().map(([node, holding]) => {
      const version = holding?.version;
      const told = version === undefined ? undefined : this.holders.writes.of(version)?.told;
      const value = told?.operation === 'delete' ? 'deleted' : quoted(told?.value ?? '?');
      const text = version === undefined ? 'no value' : value;
      return { time: scenario.durationTicks, node, text, weight: 4 };
    });
  }
}
