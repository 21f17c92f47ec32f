/** Runs clients and faults against a cluster of real processes, and checks the client history. */

import type { RandomRoot } from '../../src/simulation/random';
import { Clients, type Entry } from './clients';
import { FAULTS, type Step } from './faults';
import { KeyJudge } from './linearizable';
import { NodeProcess } from './node-process';

interface TrialOptions {
  /** Path of the `Application` launcher. */
  readonly application: string;
  /** Holds the nodes' data directories and logs. */
  readonly directory: string;
  /** Source of randomness for the workload. */
  readonly random: RandomRoot;
}

export const NODES = 3;
const CLIENTS = 6;
/** Number of successful operations before and after each fault. */
const ANSWERS = 100;
/** Number of history entries in a violation report. */
const TOLD_MAX = 60;

export class Trial {
  private last = 'none';
  private readonly counts = { operations: 0, unknown: 0, faults: 0 };
  private readonly incidents = new Map(Object.keys(FAULTS).map((name) => [name, 0]));
  private readonly nodes: NodeProcess[] = [];
  /** Temporary nodes that faults added. */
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
   * Injects one fault under client load, and waits until all nodes are healthy again.
   * @throws Error with the history of a key if that history is not linearizable
   */
  async live({ fault, node: number, operations }: Step): Promise<void> {
    const { clients, nodes } = this;
    const node = nodes[number - 1]!;
    this.last = `${fault}, target ${node.id}`;
    const others = nodes.filter((other) => other !== node);
    clients.begin();
    await clients.waitForOperations(ANSWERS);
    const waitForOperations = () => clients.waitForOperations(operations);
    const addNode = async () => {
      const another = await this.place(this.all.length + 1);
      this.newcomers.push(another);
      return another;
    };
    try {
      await FAULTS[fault]({ node, others, clients, addNode, waitForOperations });
      for (const each of nodes) await each.well();
      await clients.waitForOperations(ANSWERS);
      await clients.askEach(node.port, 'read');
    } catch (error) {
      const reports = await Promise.all(this.all.map((each) => each.report()));
      throw new Error([(error as Error).message, ...reports].join('\n'), { cause: error });
    }
    this.judge(await clients.pause());
    this.counts.faults++;
    this.incidents.set(fault, this.incidents.get(fault)! + 1);
  }

  /** How many times the cluster survived each fault, one line per fault. */
  get incidentCounts(): string {
    return [...this.incidents]
      .map(([name, count]) => `${String(count).padStart(5)}  ${name}`)
      .join('\n');
  }

  get summary(): string {
    const { operations, unknown, faults } = this.counts;
    return `${operations} operations (${unknown} with unknown outcome), ${faults} faults (latest: ${this.last})`;
  }

  /** Reads every key from every node, and checks the results. */
  async readAll(): Promise<void> {
    for (const { port } of this.nodes) await this.clients.readAll(port);
    this.judge(await this.clients.pause());
  }

  /** Kills all nodes, but keeps their files. */
  async stop(): Promise<void> {
    await Promise.all(this.all.map((node) => node.end('SIGKILL')));
    // Any client error has already been reported.
    await this.clients.pause().catch(() => undefined);
  }

  private get all(): readonly NodeProcess[] {
    return [...this.nodes, ...this.newcomers];
  }

  private place(number: number): Promise<NodeProcess> {
    const { application, directory } = this.options;
    return NodeProcess.place({ application, directory, founders: this.nodes }, `node${number}`);
  }

  private judge(ledger: readonly Entry[]): void {
    for (const key of new Set(ledger.map((entry) => entry.key))) {
      const checker = this.judges.get(key) ?? new KeyJudge();
      this.judges.set(key, checker);
      const before = checker.values;
      const entries = ledger.filter((entry) => entry.key === key);
      const wrong = checker.judge(entries);
      if (wrong !== undefined) throw new Error(this.story(before, entries, wrong as Entry));
    }
    this.counts.operations += ledger.length;
    this.counts.unknown += ledger.filter(({ completedAt }) => completedAt === Infinity).length;
  }

  /** Formats the history of a key up to a violation, in request order. */
  private story(before: readonly Value[], entries: readonly Entry[], wrong: Entry): string {
    const asked = [...entries].sort((a, b) => a.invokedAt - b.invokedAt);
    const shown = asked.filter(({ invokedAt }) => invokedAt < wrong.completedAt);
    return [
      `linearizability violation on key ${wrong.key}, observed by client ${wrong.client}:`,
      `  initial value: ${before.map(wordOf).join(' or ')}`,
      ...shown.slice(-TOLD_MAX).map((entry) => {
        const node = this.all.find(({ port }) => port === entry.port)?.id ?? `port ${entry.port}`;
        const end = entry.completedAt === Infinity ? 'unknown' : entry.completedAt;
        const what = `${entry.command} ${entry.kind === 'read' ? 'returned ' : ''}${wordOf(entry.value)}`;
        const mark = entry === wrong ? ' <- violation' : '';
        return `  ${entry.invokedAt}-${end} client ${entry.client} at ${node}: ${what}${mark}`;
      }),
    ].join('\n');
  }
}

type Value = string | undefined;

function wordOf(value: Value): string {
  return value ?? '(nil)';
}
