/** The sentences about a key's failure. Each states a fact of the run, and keeps its rows in the table. */

import { formatNodes } from '../../analysis/summary/describe-ring-change';
import { type Address, nodeName } from '../../host/base/address';
import { workloadClientsOf } from '../../scenario/model/machines';
import type { Scenario } from '../../scenario/model/scenario';
import { timeOf } from '../format/times';
import type { Focus } from './focus';
import { type Attempt, describeStart } from './operations';
import type { Draft, Finding } from './subject-log';

export class KeyFindings {
  private readonly repeats: Finding[] = [];
  /** The first rows of the cited attempts. */
  private readonly starts: (readonly [Attempt, Draft])[] = [];
  private shortPlacement: Finding[] = [];
  /** The rows of the writes that a client has retried after another write of the key had begun. */
  private readonly retries: (readonly [Attempt, Draft])[] = [];
  private lastWrite: Attempt | undefined;
  private readonly citedValues = new Set<string>();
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

  onWrite(row: Draft, write: Attempt): void {
    if (write.isRetry && write.request !== this.lastWrite?.request) this.retries.push([write, row]);
    this.lastWrite = write;
  }

  onCitedRead(value: string): void {
    this.citedValues.add(value);
  }

  onCited(row: Draft, began: Attempt | undefined, repeat: string | undefined): void {
    if (began !== undefined && row.replicas.length > 0) this.starts.push([began, row]);
    if (repeat !== undefined) this.repeats.push({ text: repeat, evidence: [row] });
  }

  finish(): Finding[] {
    return [
      ...this.repeats.slice(-1),
      ...this.lateRetry(),
      ...this.shortPlacement,
      ...this.twoPlacements(),
      ...this.silence(),
    ];
  }

  private lateRetry(): Finding[] {
    const { scenario, citedValues } = this;
    const [write, row] =
      this.retries.find(([{ start }]) => citedValues.has(start.data.value)) ?? [];
    if (write === undefined || !workloadClientsOf(scenario)?.retries) return [];
    const { node, time } = write.start;
    const text = `${nodeName(node)} began a ${describeStart(write, scenario)} at ${timeOf(time, scenario)}, after a later write. Unless the store should detect retries, set \`workload.retries: 0\`.`;
    return [{ text, evidence: [row!] }];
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
