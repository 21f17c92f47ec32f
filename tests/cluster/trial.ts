/** A cluster of real processes that has clients and faults at once, and the judging of what the clients saw. */

import type { RandomRoot } from '../../src/simulation/random';
import { Clients, type Entry } from './clients';
import { FAULTS, type Step } from './faults';
import { KeyJudge } from './linearizable';
import { NodeProcess } from './node-process';

interface TrialOptions {
  /** The launcher. */
  readonly application: string;
  /** Has the folders of the nodes, and what they say. */
  readonly folder: string;
  /** Of what clients ask. */
  readonly random: RandomRoot;
}

export const NODES = 3;
const CLIENTS = 6;
/** Answers between faults. */
const ANSWERS = 100;
/** The last entries up to the one that nothing explains. */
const TOLD_MAX = 60;

export class Trial {
  private last = 'none';
  private readonly counts = { operations: 0, unknown: 0, faults: 0 };
  private readonly incidents = new Map(Object.keys(FAULTS).map((name) => [name, 0]));
  private readonly nodes: NodeProcess[] = [];
  /** Those that came later, and went. */
  private readonly newcomers: NodeProcess[] = [];
  private readonly clients: Clients;
  private readonly judges = new Map<string, KeyJudge>();

  constructor(private readonly options: TrialOptions) {
    this.clients = new Clients(CLIENTS, options.random, () =>
      this.all.filter(({ isServing }) => isServing).map(({ port }) => port),
    );
  }

  async begin(): Promise<void> {
    for (let number = 1; number <= NODES; number++) this.nodes.push(await this.place(number));
    for (const node of this.nodes) node.start();
    for (const node of this.nodes) await node.well();
  }

  /**
   * Has clients ask before, during and after a fault, until all nodes are well again.
   * @throws Error with the history of a key where nothing explains what a client was told
   */
  async live({ fault, node: number, answers }: Step): Promise<void> {
    const { clients, nodes } = this;
    const node = nodes[number - 1]!;
    this.last = `${node.id} ${fault}`;
    const others = nodes.filter((other) => other !== node);
    clients.begin();
    await clients.goOn(ANSWERS);
    const goOn = () => clients.goOn(answers);
    const newcomer = async () => {
      const another = await this.place(this.all.length + 1);
      this.newcomers.push(another);
      return another;
    };
    try {
      await FAULTS[fault]({ node, others, clients, newcomer, goOn });
      for (const each of nodes) await each.well();
      await clients.goOn(ANSWERS);
      await clients.askEach(node.port, 'read');
    } catch (error) {
      const reports = await Promise.all(this.all.map((each) => each.report()));
      throw new Error([(error as Error).message, ...reports].join('\n'), { cause: error });
    }
    this.judge(await clients.pause());
    this.counts.faults++;
    this.incidents.set(fault, this.incidents.get(fault)! + 1);
  }

  /** How often the cluster survived each incident, a line each. */
  get incidentCounts(): string {
    return [...this.incidents]
      .map(([name, count]) => `${String(count).padStart(5)}  ${name}`)
      .join('\n');
  }

  get summary(): string {
    const { operations, unknown, faults } = this.counts;
    const ends = `${operations} operations, ${unknown} of them of unknown end`;
    return `${ends}; faults: ${faults}, the last: ${this.last}`;
  }

  /** Has every node read every key once more. */
  async readAll(): Promise<void> {
    for (const { port } of this.nodes) await this.clients.readAll(port);
    this.judge(await this.clients.pause());
  }

  /** Leaves the folder, and no process. */
  async end(): Promise<void> {
    await Promise.all(this.all.map((node) => node.end('SIGKILL')));
    // What went wrong was told before.
    await this.clients.pause().catch(() => undefined);
  }

  private get all(): readonly NodeProcess[] {
    return [...this.nodes, ...this.newcomers];
  }

  private place(number: number): Promise<NodeProcess> {
    const { application, folder } = this.options;
    return NodeProcess.place({ application, folder, founders: this.nodes }, `node${number}`);
  }

  private judge(ledger: readonly Entry[]): void {
    for (const key of new Set(ledger.map((entry) => entry.key))) {
      const judge = this.judges.get(key) ?? new KeyJudge();
      this.judges.set(key, judge);
      const before = judge.values;
      const entries = ledger.filter((entry) => entry.key === key);
      const wrong = judge.judge(entries);
      if (wrong !== undefined) throw new Error(this.story(before, entries, wrong as Entry));
    }
    this.counts.operations += ledger.length;
    this.counts.unknown += ledger.filter(({ answeredAt }) => answeredAt === Infinity).length;
  }

  /** What happened to a key, in the order in which it was asked. */
  private story(before: readonly Value[], entries: readonly Entry[], wrong: Entry): string {
    const asked = [...entries].sort((a, b) => a.askedAt - b.askedAt);
    const shown = asked.filter(({ askedAt }) => askedAt < wrong.answeredAt);
    return [
      `nothing explains what client ${wrong.client} found in ${wrong.key}:`,
      `  at first: ${before.map(wordOf).join(' or ')}`,
      ...shown.slice(-TOLD_MAX).map((entry) => {
        const node = this.all.find(({ port }) => port === entry.port)?.id ?? `port ${entry.port}`;
        const end = entry.answeredAt === Infinity ? 'unknown' : entry.answeredAt;
        const what = `${entry.command} ${entry.kind === 'read' ? 'found ' : ''}${wordOf(entry.value)}`;
        const mark = entry === wrong ? ' <- this' : '';
        return `  ${entry.askedAt}-${end} client ${entry.client} at ${node}: ${what}${mark}`;
      }),
    ].join('\n');
  }
}

type Value = string | undefined;

function wordOf(value: Value): string {
  return value ?? 'nothing';
}
