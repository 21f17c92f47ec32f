/**
 * Grades a membership scenario's dbg.log out of 30 points, like the course's MP1 grader. That
 * grader assumes ten nodes; this one scales the same rules to any cluster size.
 */

import type { LogEntry } from '../dbg-log';
import { describeDiscarded, NAMES_MAX } from './grading-budget';
import { Joins } from './joins';
import type { LineSample } from './line-sample';
import { NodeNames } from './node-names';
import { type RemovalLine, Removals } from './removals';
import { type RowExplanation, createRow, type RubricRow } from './rubric-row';

export interface MembershipRubric {
  readonly failures: 'single' | 'multi';
  readonly drops: boolean;
}

/** The tick at which nodes fail in the course's scenarios. */
const FAILURE_TICK = 100;

export class MembershipGrader {
  private readonly names: NodeNames;
  private readonly joins: Joins;
  /** Maps each failed node to the first line that reports its failure. */
  private readonly failed = new Map<string, LogEntry>();
  private readonly removals = new Removals();

  constructor(
    private readonly rubric: MembershipRubric,
    private readonly nodes: number,
  ) {
    this.names = new NodeNames(nodes);
    this.joins = new Joins(nodes, this.names);
  }

  add(entry: LogEntry): void {
    const { address, text } = entry;
    this.names.record(address);
    if (text.includes('joined')) this.joins.add(entry);
    if (text.includes('removed')) this.removals.add(entry);
    const isFailure = text.includes('Node failed at time') && this.failed.size < NAMES_MAX;
    if (isFailure && !this.failed.has(address)) this.failed.set(address, entry);
  }

  rows(): RubricRow[] {
    const { failures, drops } = this.rubric;
    const completeness =
      failures === 'single' ? this.completeness() : this.multiFailureCompleteness();
    // With message loss, accuracy is not graded and the other two tests are worth 15 points each.
    if (drops) return [scaled(this.join(), 15), scaled(completeness, 15)];
    const accuracy = failures === 'single' ? this.accuracy() : this.multiFailureAccuracy();
    return [this.join(), completeness, accuracy];
  }

  private join(): RubricRow {
    const { nodes, joins } = this;
    const { pairs, observers } = joins.counts();
    const expected = `all ${nodes} nodes log all ${nodes} as joined: ${nodes * nodes} pairs`;
    const found = `${pairs} pairs on ${observers} nodes${describeDiscarded(joins.discarded)}`;
    const points = joins.areComplete() ? 10 : 0;
    return createRow({ test: 'join', of: 10, expected, found }, points, ({ missing, instead }) => {
      joins.addMissing(missing);
      instead.addAll(joins.unexpected);
    });
  }

  private completeness(): RubricRow {
    const failed = this.onlyFailed();
    const needed = this.nodes - 1;
    const lines = failed === undefined ? 0 : this.removals.countNaming(failed);
    const expected = `${needed} nodes log ${failed ?? 'the failed node'} as removed`;
    const found = failed === undefined ? this.describeFailures() : `${lines} such lines`;
    const points = failed !== undefined && lines >= needed ? 10 : 0;
    return createRow({ test: 'completeness', of: 10, expected, found }, points, (lines) => {
      this.explainFailures(lines, 1);
      if (failed !== undefined) this.addMissingRemovals(lines.missing, [failed]);
      this.addFalseRemovals(lines.instead);
    });
  }

  /**
   * Grades accuracy for a single failure: the failed node must be removed, and no other node.
   * Unlike the course's grader, this does not require the removal in a single-node cluster.
   */
  private accuracy(): RubricRow {
    const { removals } = this;
    const failed = this.onlyFailed();
    const isRemoved =
      failed !== undefined && (removals.countNaming(failed) > 0 || this.nodes === 1);
    const wrong = failed === undefined ? 0 : removals.count - removals.countNaming(failed);
    const points = isRemoved && wrong === 0 && removals.discarded === 0 ? 10 : 0;
    const found = () => {
      if (failed === undefined) return this.describeFailures();
      const names = new Set(
        this.removalsWithout(failed).map(({ name }) => name || 'an unnamed node'),
      );
      const others = [...names].slice(0, 3).join(', ');
      const removed = isRemoved ? 'no other node removed' : `no removal of ${failed}`;
      return (wrong === 0 ? removed : `${others} removed`) + describeDiscarded(removals.discarded);
    };
    const expected = 'only the failed node is removed';
    return createRow({ test: 'accuracy', of: 10, expected, found: found() }, points, (lines) => {
      this.explainFailures(lines, 1);
      if (failed !== undefined && !isRemoved) this.addMissingRemovals(lines.missing, [failed]);
      for (const { text, line } of this.removalsWithout(failed)) lines.instead.add(text, line);
    });
  }

  /** The failed node, or undefined unless exactly one node failed. */
  private onlyFailed(): string | undefined {
    const [first] = this.failed.keys();
    return this.failed.size === 1 ? first : undefined;
  }

  private describeFailures(): string {
    return this.failed.size === 0 ? 'no failed node' : `${this.failed.size} failed nodes`;
  }

  /** Returns the removal lines in which `node` is neither the logging node nor the removed node. */
  private removalsWithout(node: string | undefined): RemovalLine[] {
    const all = [...this.removals.all()];
    return all.filter(({ observer, name }) => observer !== node && name !== node);
  }

  /** The number of nodes expected to fail: half of the cluster. */
  private get expectedFailures(): number {
    return Math.floor(this.nodes / 2);
  }

  private multiFailureCompleteness(): RubricRow {
    const survivors = this.nodes - this.expectedFailures;
    const isRemoved = (node: string) => this.removals.countNaming(node) >= survivors;
    const expected = `${survivors} survivors log each of ${this.expectedFailures} failed nodes as removed`;
    return this.gradePerFailedNode('completeness', expected, isRemoved, ({ missing, instead }) => {
      this.addMissingRemovals(
        missing,
        [...this.failed.keys()].filter((node) => !isRemoved(node)),
      );
      this.addFalseRemovals(instead);
    });
  }

  /**
   * Grades accuracy when several nodes fail. For each failed node, it counts the removal lines that
   * do not mention that node. The count must equal the number of survivors times the number of
   * other failed nodes.
   */
  private multiFailureAccuracy(): RubricRow {
    const { removals } = this;
    const needed = (this.nodes - this.expectedFailures) * Math.max(0, this.expectedFailures - 1);
    const isExact = (node: string) =>
      removals.discarded === 0 && removals.count - removals.countNaming(node) === needed;
    const expected = `for each of ${this.expectedFailures} failed nodes, ${needed} removals of other nodes`;
    const row = this.gradePerFailedNode('accuracy', expected, isExact, ({ missing, instead }) => {
      this.addMissingRemovals(missing, [...this.failed.keys()]);
      const seen = new Set<string>();
      for (const { observer, name, text, line } of removals.all()) {
        const pair = `${observer} ${name}`;
        const isDue = this.failed.has(name) && this.isSurvivor(observer) && !seen.has(pair);
        if (!isDue) instead.add(text, line);
        seen.add(pair);
      }
    });
    return { ...row, purpose: 'only failed nodes are removed, once by each live node' };
  }

  /** Splits ten points equally among the nodes that are expected to fail. */
  private gradePerFailedNode(
    test: string,
    expected: string,
    isGood: (node: string) => boolean,
    explain: (lines: RowExplanation) => void,
  ): RubricRow {
    const { expectedFailures } = this;
    const count = Math.min([...this.failed.keys()].filter(isGood).length, expectedFailures);
    const points = expectedFailures === 0 ? 10 : Math.floor((10 * count) / expectedFailures);
    const found = `true for ${count} of ${expectedFailures} failed nodes${describeDiscarded(this.removals.discarded)}`;
    return createRow({ test, of: 10, expected, found }, points, (lines) => {
      this.explainFailures(lines, expectedFailures);
      explain(lines);
    });
  }

  private isSurvivor(node: string): boolean {
    return !this.failed.has(node) && this.names.has(node);
  }

  /**
   * Reports missing and extra `Node failed` lines.
   * @param count the number of nodes expected to fail
   */
  private explainFailures({ missing, instead }: RowExplanation, count: number): void {
    const sign = this.rubric.failures === 'multi' ? ' = ' : '=';
    const text = ` A [${FAILURE_TICK}] Node failed at time${sign}${FAILURE_TICK}`;
    for (let logged = this.failed.size; logged < count; logged++) missing.add(text);
    for (const entry of [...this.failed.values()].slice(count)) instead.addEntry(entry);
  }

  private addMissingRemovals(missing: LineSample, nodes: readonly string[]): void {
    const logged = new Set<string>();
    for (const { observer, name } of this.removals.all()) logged.add(`${observer} ${name}`);
    const survivors = this.names.all().filter((name) => !this.failed.has(name));
    for (const node of nodes) {
      for (const name of survivors) {
        if (logged.has(`${name} ${node}`)) continue;
        missing.add(` ${name} [t] Node ${node} removed at time t`);
      }
    }
  }

  /** Adds to `instead` the log lines that report the removal of a node that did not fail. */
  private addFalseRemovals(instead: LineSample): void {
    for (const { name, text, line } of this.removals.all()) {
      if (!this.failed.has(name)) instead.add(text, line);
    }
  }
}

function scaled(graded: RubricRow, of: number): RubricRow {
  return { ...graded, of, points: Math.floor((graded.points * of) / graded.of) };
}
