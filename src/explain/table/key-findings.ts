/** The sentences about a key's failure. Each states a fact of the run, and keeps its rows in the table. */

import { formatNodes } from '../../analysis/summary/describe-ring-change';
import { type Address, nodeName } from '../../host/base/address';
import type { Scenario } from '../../scenario/model/scenario';
import { timeOf } from '../format/times';
import type { Focus } from './focus';
import type { Attempt } from './operations';
import type { Draft, Finding } from './subject-log';

export class KeyFindings {
  private readonly repeats: Finding[] = [];
  /** The first rows of the cited attempts. */
  private readonly starts: (readonly [Attempt, Draft])[] = [];
  private shortPlacement: Finding[] = [];
  private lastTold = -1;
  private lastNewValue = -1;

  constructor(
    private readonly focus: Focus,
    private readonly scenario: Scenario,
  ) {}

  /** A node has been sent a message that names the key and is no reply. */
  onTold(node: Address, time: number): void {
    if (node === this.focus.nodes[0]) this.lastTold = time;
  }

  onNewValue(time: number): void {
    this.lastNewValue = time;
  }

  /** @param members the size of the view of the row's node */
  onRow(row: Draft, members: number): void {
    const { kind, node, replicas } = row;
    const wanted = this.scenario.cluster.store!.replicas;
    if (kind === 'fault' || replicas.length === 0 || replicas.length >= Math.min(wanted, members))
      return;
    const text = `${nodeName(node)} placed the key on only ${placementOf(row)}, although \`replicas\` is ${wanted} and it knew ${members} members.`;
    this.shortPlacement = [{ text, evidence: [row] }];
  }

  onCited(row: Draft, began: Attempt | undefined, repeat: string | undefined): void {
    if (began !== undefined && row.replicas.length > 0) this.starts.push([began, row]);
    if (repeat !== undefined) this.repeats.push({ text: repeat, evidence: [row] });
  }

  finish(): Finding[] {
    return [
      ...this.repeats.slice(-1),
      ...this.shortPlacement,
      ...this.twoPlacements(),
      ...this.silence(),
    ];
  }

  private twoPlacements(): Finding[] {
    const last = this.starts.at(-1);
    const other = this.starts.findLast(([, row]) => placementOf(row) !== placementOf(last![1]));
    if (other === undefined) return [];
    const [first, second] = [other, last!].map(([{ start }, row]) => {
      return `${nodeName(start.node)} placed the key on ${placementOf(row)} for the ${start.data.operation}`;
    });
    return [{ text: `${first!}, but ${second!}.`, evidence: [other[1], last![1]] }];
  }

  private silence(): Finding[] {
    const { focus, lastTold, lastNewValue, scenario } = this;
    if (!focus.isCopyOwed || lastTold >= lastNewValue) return [];
    const text = `Since the write at ${timeOf(lastNewValue, scenario)}, no node has sent ${nodeName(focus.nodes[0]!)} a message that names the key, other than a reply.`;
    return [{ text, evidence: [] }];
  }
}

function placementOf({ replicas }: Draft): string {
  return formatNodes(replicas.toSorted((a, b) => a - b));
}
