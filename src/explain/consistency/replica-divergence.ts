/**
 * Explains why some replicas of a key lacked a write: at the end of the run or, if they had all
 * received it by then, until they did. It also shows the final version of each.
 */

import { nodeName, parseAddress } from '../../host/base/address';
import { compareTimes } from '../../hash-table/data/record';
import type { Version } from '../../host/stored-record';
import type { Problem } from '../../history/verdict';
import type { EventView } from '../../host/base/events';
import { marksOfOperation } from '../operations/describe-attempt';
import { describeStuckRingChange } from '../operations/cluster-state';
import type { EventAnalysis, Explainer, ExplainContext } from '../model/types';
import { hintsSection } from '../hints/describe-hints';
import { joinWithAnd } from '../../common/join-with-and';
import { describeFindings, findOutages, withoutInnocent } from './findings';
import type { MissedWrite } from './missed-write';
import { describeConditions } from '../evidence/node-condition';
import { describeValue } from '../evidence/record-loss';
import { eventTimeOf, type Moment, timeOf } from '../format/times';
import { quoteValue } from '../../common/quote-value';
import type { DiagramMark } from '../diagram/model';

export class ReplicaDivergenceExplainer implements Explainer {
  /**
   * @param acknowledged the event that reported the write
   * @param keys total number of keys whose replicas diverge, if they must agree
   * @param problem if it has a tick, the explanation ends there
   */
  constructor(
    private readonly missed: MissedWrite,
    private readonly acknowledged: Moment,
    private readonly keys?: number,
    private readonly problem?: Problem,
  ) {}

  on(event: EventView): void {
    this.missed.on(event);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { missed, keys } = this;
    const { copies, key } = missed.history;
    const live = copies.liveReplicas(key).map(nodeName);
    const others = copies.nodesStoring(key).map(nodeName);
    const strays = others.filter((node) => !live.includes(node));
    const behind = live.filter((node) => !this.heldSince(node));
    const nodes = [...live.filter((node) => !behind.includes(node)), ...strays, ...behind];
    const first = (keys ?? 1) === 1 ? '' : ` (the first of ${keys} divergent keys)`;
    const tick = this.problem?.tick;
    return {
      why: this.reason(behind, keys === undefined ? [] : strays, context).join(' '),
      parts: [
        {
          isPicture: true,
          title:
            tick === undefined
              ? `Final state of ${quoteValue(key)}${first}`
              : `State of ${quoteValue(key)} at ${timeOf(tick, context)}`,
          lines: nodes.map((node) => this.describeHolding(node, nodes, context)),
        },
        missed.writePathSection('Write path', context),
        hintsSection(missed.operationTrace.hints(), context),
      ],
      marks: [
        ...nodes.map((node) => this.endMark(node, context)),
        ...marksOfOperation(missed.operationTrace, context),
      ],
      nodes: [...behind, ...strays, ...missed.nodes(), ...copies.replicasOf(key).map(nodeName)],
    };
  }

  private reason(behind: string[], strays: string[], context: ExplainContext): string[] {
    const { key } = this.missed.history;
    const older = behind.length === 0 ? [] : [`${joinWithAnd(behind)} did not have this version`];
    const kept =
      strays.length === 0
        ? []
        : [`${joinWithAnd(strays)} still held ${quoteValue(key)} without owning it`];
    const stuck = withoutInnocent(describeStuckRingChange, context);
    if (older.length + kept.length === 0) return [...this.explainOthers(context), ...stuck];
    const end = timeOf(context.scenario.durationTicks, context);
    const reasons = this.explainLacks(behind, context);
    if (this.problem?.tick !== undefined)
      return [`The check found that ${this.problem.description}.`, ...reasons, ...stuck];
    const isOff = behind.length > 0 && context.scenario.cluster.store?.antiEntropy === undefined;
    return [
      `When the run ended at ${end}, ${[...older, ...kept].join(', and ')}.`,
      ...(reasons.length > 0 || behind.length === 0 ? reasons : this.explainOthers(context)),
      ...(isOff ? ['Anti-entropy is off, so no later comparison found the difference.'] : []),
      ...stuck,
    ];
  }

  /** Explains the replicas that are down, or that got the write after its acknowledgment. */
  private explainOthers(context: ExplainContext): string[] {
    const { copies, key } = this.missed.history;
    const replicas = copies.replicasOf(key);
    const late = replicas
      .map(nodeName)
      .filter((node) => (this.heldSince(node)?.id ?? Infinity) > this.acknowledged.id);
    // Some requests are always in flight when a quorum is complete, so they are the last resort.
    const repaired = late.filter((node) => this.heldSince(node)?.kind !== 'served');
    const down = replicas.filter((node) => !copies.up.has(node));
    const candidates = [
      this.explainLacks(repaired, context),
      describeFindings(findOutages(down, Infinity, context), context),
      this.explainLacks(late, context),
    ];
    return candidates.find((sentences) => sentences.length > 0) ?? [];
  }

  private explainLacks(nodes: readonly string[], context: ExplainContext): string[] {
    const { missed } = this;
    const until = (node: string) => this.heldSince(node)?.id ?? Infinity;
    const last = this.problem?.tick === undefined ? Infinity : context.trace.last;
    const skipped = nodes.filter((node) => missed.skipped(node, until(node)));
    const findings = [
      ...nodes.flatMap((node) => missed.explainLack(node, until(node), context)),
      ...findOutages(
        skipped.map((node) => parseAddress(node)!),
        this.acknowledged.id,
        context,
      ),
      ...nodes.flatMap((node) =>
        missed.explainFailedRepairs(node, Math.min(until(node), last), context),
      ),
    ];
    const states = skipped.flatMap((node) =>
      describeConditions(node, this.acknowledged.id, context),
    );
    const reasons = [
      ...describeFindings(findings, context),
      ...withoutInnocent(() => states, context),
    ];
    const [latest] = nodes
      .flatMap((node) => this.heldSince(node) ?? [])
      .sort((a, b) => b.id - a.id);
    if (latest === undefined || reasons.length === 0) return reasons;
    return [
      ...reasons,
      `${nodeName(latest.node)} caught up only at ${eventTimeOf(latest, context)}.`,
    ];
  }

  /** Returns the change since which a node has had the write, unless it lacks it at the end. */
  private heldSince(node: string) {
    const tenure = this.missed.tenureOf(node);
    return tenure?.lost === undefined ? tenure?.got : undefined;
  }

  private holdingOf(node: string) {
    return this.missed.history.at(parseAddress(node)!);
  }

  private describeHolding(node: string, all: readonly string[], context: ExplainContext): string {
    const holding = this.holdingOf(node);
    if (holding === undefined) return `${node}: no value. It never had the key.`;
    const { version } = holding;
    const when = eventTimeOf(holding, context);
    if (version === undefined) return `${node}: no value since ${when}.`;
    const value = describeValue(version, this.missed.history);
    return `${node}: ${value}, ${this.nameOf(version, all)}, stored at ${when}.`;
  }

  /**
   * Formats a version as `version 30000`. Appends the storage ID if another node holds a different
   * version with the same timestamp.
   */
  private nameOf(of: Version, nodes: readonly string[]): string {
    const { timestamp, logical, storageId } = of;
    const isTie = nodes.some((node) => {
      const version = this.holdingOf(node)?.version ?? of;
      return version.storageId !== storageId && compareTimes(version, of) === 0;
    });
    const time = logical === undefined ? `${timestamp}` : `${timestamp}+${logical}`;
    return `version ${time}${isTie ? ` (storage ID ${storageId})` : ''}`;
  }

  /** Returns a node's entry in the diagram's last row, which shows its final value. */
  private endMark(node: string, { scenario }: ExplainContext): DiagramMark {
    const version = this.holdingOf(node)?.version;
    const write = version && this.missed.history.writes.of(version)?.result;
    const value = write?.operation === 'delete' ? 'deleted' : quoteValue(write?.value ?? '?');
    const time = this.problem?.tick ?? scenario.durationTicks;
    return { time, node, text: version ? value : 'no value', weight: 4 };
  }
}
