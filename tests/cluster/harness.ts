/** Runs clients and faults against a cluster of real processes, and checks the client history. */

import type { RandomRoot } from '../../src/simulation/random';
import { Clients, type HistoryEntry } from './clients';
import { FAULTS, type FaultStep } from './faults';
import { LinearizabilityChecker } from './linearizability-checker';
import { NodeProcess } from './node-process';

interface HarnessOptions {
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
const OPERATIONS_BETWEEN_FAULTS = 100;
/** Number of history entries in a violation report. */
const REPORTED_ENTRIES_MAX = 60;

export class ClusterHarness {
  private last = 'none';
  private readonly counts = { operations: 0, unknown: 0, faults: 0 };
  private readonly survived = new Map(Object.keys(FAULTS).map((name) => [name, 0]));
  private readonly nodes: NodeProcess[] = [];
  /** Temporary nodes that faults added. */
  private readonly addedNodes: NodeProcess[] = [];
  private readonly clients: Clients;
  private readonly checkers = new Map<string, LinearizabilityChecker>();

  constructor(private readonly options: HarnessOptions) {
    this.clients = new Clients(CLIENTS, options.random, () =>
      this.all.filter(({ isServing }) => isServing).map(({ port }) => port),
    );
  }

  async start(): Promise<void> {
    for (let number = 1; number <= NODES; number++) this.nodes.push(await this.createNode(number));
    for (const node of this.nodes) node.start();
    for (const node of this.nodes) await node.waitUntilHealthy();
  }

  /**
   * Injects one fault under client load, and waits until all nodes are healthy again.
   * @throws Error with the history of a key if that history is not linearizable
   */
  async injectFault({ fault, node: number, operations }: FaultStep): Promise<void> {
    const { clients, nodes } = this;
    const node = nodes[number - 1]!;
    this.last = `${fault}, target ${node.id}`;
    const others = nodes.filter((other) => other !== node);
    clients.start();
    await clients.waitForOperations(OPERATIONS_BETWEEN_FAULTS);
    const waitForOperations = () => clients.waitForOperations(operations);
    const addNode = async () => {
      const another = await this.createNode(this.all.length + 1);
      this.addedNodes.push(another);
      return another;
    };
    try {
      await FAULTS[fault]({ node, others, clients, addNode, waitForOperations });
      for (const each of nodes) await each.waitUntilHealthy();
      await clients.waitForOperations(OPERATIONS_BETWEEN_FAULTS);
      await clients.sendEach(node.port, 'read');
    } catch (error) {
      const reports = await Promise.all(this.all.map((each) => each.report()));
      throw new Error([(error as Error).message, ...reports].join('\n'), { cause: error });
    }
    this.check(await clients.pause());
    this.counts.faults++;
    this.survived.set(fault, this.survived.get(fault)! + 1);
  }

  /** How many times the cluster survived each fault, one line per fault. */
  get faultCounts(): string {
    return [...this.survived]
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
    this.check(await this.clients.pause());
  }

  /** Kills all nodes, but keeps their files. */
  async stop(): Promise<void> {
    await Promise.all(this.all.map((node) => node.stop('SIGKILL')));
    // Any client error has already been reported.
    await this.clients.pause().catch(() => undefined);
  }

  private get all(): readonly NodeProcess[] {
    return [...this.nodes, ...this.addedNodes];
  }

  private createNode(number: number): Promise<NodeProcess> {
    const { application, directory } = this.options;
    return NodeProcess.create({ application, directory, founders: this.nodes }, `node${number}`);
  }

  private check(history: readonly HistoryEntry[]): void {
    for (const key of new Set(history.map((entry) => entry.key))) {
      const checker = this.checkers.get(key) ?? new LinearizabilityChecker();
      this.checkers.set(key, checker);
      const before = checker.values;
      const entries = history.filter((entry) => entry.key === key);
      const violation = checker.check(entries);
      if (violation !== undefined)
        throw new Error(this.formatViolation(before, entries, violation as HistoryEntry));
    }
    this.counts.operations += history.length;
    this.counts.unknown += history.filter(({ completedAt }) => completedAt === Infinity).length;
  }

  /** Formats the history of a key up to a violation, in request order. */
  private formatViolation(
    before: readonly Value[],
    entries: readonly HistoryEntry[],
    violation: HistoryEntry,
  ): string {
    const asked = [...entries].sort((a, b) => a.invokedAt - b.invokedAt);
    const shown = asked.filter(({ invokedAt }) => invokedAt < violation.completedAt);
    return [
      `linearizability violation on key ${violation.key}, observed by client ${violation.client}:`,
      `  initial value: ${before.map(formatValue).join(' or ')}`,
      ...shown.slice(-REPORTED_ENTRIES_MAX).map((entry) => {
        const node = this.all.find(({ port }) => port === entry.port)?.id ?? `port ${entry.port}`;
        const end = entry.completedAt === Infinity ? 'unknown' : entry.completedAt;
        const what = `${entry.command} ${entry.kind === 'read' ? 'returned ' : ''}${formatValue(entry.value)}`;
        const mark = entry === violation ? ' <- violation' : '';
        return `  ${entry.invokedAt}-${end} client ${entry.client} at ${node}: ${what}${mark}`;
      }),
    ].join('\n');
  }
}

type Value = string | undefined;

function formatValue(value: Value): string {
  return value ?? '(nil)';
}
