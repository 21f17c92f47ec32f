/** Runs clients and faults against a cluster of real processes, and checks the client history. */

import { checkLinearizability } from '../../src/analysis/linearizability/check';
import { formatConflict } from '../../src/analysis/linearizability/format-conflict';
import { storeModel } from '../../src/analysis/linearizability/models/store';
import type { RandomRoot } from '../../src/simulation/random';
import { Clients, type HistoryEntry } from './clients';
import { FAULTS, type FaultStep, HIDDEN_FROM_LIBRARY, HIDDEN_FROM_REDIS } from './faults';
import { NodeProcess } from './node-process';
import { requireRecording, verifyRecordings } from './recordings';

interface HarnessOptions {
  /** Path of the `Application` launcher. */
  readonly application: string;
  /** Holds the nodes' data directories and logs. */
  readonly directory: string;
  /** If set, the nodes are recorded into this directory. */
  readonly recordings?: string | undefined;
  /** Source of randomness for the workload. */
  readonly random: RandomRoot;
}

export const NODES = 3;
const CLIENTS = 8;
const ERRORS_SHOWN_MAX = 10;
/** Number of successful operations before and after each fault. */
const OPERATIONS_BETWEEN_FAULTS = 100;
/**
 * The clients switch to fresh keys after this many operations, so that the history to check stays
 * short in a long run.
 */
const OPERATIONS_PER_KEY_SET = 20_000;
/**
 * They also switch after this many unknown outcomes. Each may take effect at any later time, so the
 * cost of the check can grow exponentially with their number.
 */
const UNKNOWN_PER_KEY_SET = 20;

export class ClusterHarness {
  private last = 'none';
  private readonly counts = { operations: 0, unknown: 0, faults: 0 };
  private readonly survived = new Map(Object.keys(FAULTS).map((name) => [name, 0]));
  private readonly nodes: NodeProcess[] = [];
  /** Temporary nodes that faults added. */
  private readonly addedNodes: NodeProcess[] = [];
  private readonly clients: Clients;
  /** The operations on all keys that are still in use. */
  private history: readonly HistoryEntry[] = [];
  /** The counts at the latest switch of keys. */
  private atKeySwitch = { ...this.counts };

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
   * @throws Error with the conflicting operations if the history is not linearizable, or with
   * the errors that clients saw although the cluster must hide this fault
   */
  async injectFault({ fault, node: number, operations }: FaultStep): Promise<void> {
    const { clients, nodes } = this;
    const node = nodes[number - 1]!;
    this.last = `${fault}, target ${node.id}`;
    const others = nodes.filter((other) => other !== node);
    await clients.start();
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
    this.checkAvailability(fault);
    if (this.options.recordings !== undefined) requireRecording(this.options);
    this.counts.faults++;
    this.survived.set(fault, this.survived.get(fault)! + 1);
    const { counts, atKeySwitch } = this;
    const isLong = counts.operations - atKeySwitch.operations >= OPERATIONS_PER_KEY_SET;
    if (!isLong && counts.unknown - atKeySwitch.unknown < UNKNOWN_PER_KEY_SET) return;
    await this.readAll();
    const retired = clients.retireKeys();
    this.history = this.history.filter(({ key }) => !retired.includes(key));
    this.atKeySwitch = { ...counts };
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

  /** Stops all nodes, and then replays and checks their recordings. Returns the output. */
  async verifyRecordings(): Promise<string> {
    await Promise.all(this.all.map((node) => node.stop('SIGTERM')));
    return verifyRecordings(this.options);
  }

  private get all(): readonly NodeProcess[] {
    return [...this.nodes, ...this.addedNodes];
  }

  private createNode(number: number): Promise<NodeProcess> {
    return NodeProcess.create({ ...this.options, founders: this.nodes }, `node${number}`);
  }

  private checkAvailability(fault: FaultStep['fault']): void {
    const { library, redis } = this.clients.errors;
    const errors = [
      ...(HIDDEN_FROM_LIBRARY.includes(fault) ? library : []),
      ...(HIDDEN_FROM_REDIS.includes(fault) ? redis : []),
    ];
    if (errors.length === 0) return;
    const title = `availability violation: clients saw ${errors.length} errors during "${fault}"`;
    throw new Error([title, ...errors.slice(0, ERRORS_SHOWN_MAX)].join('\n  '));
  }

  /** Adds a batch of operations to the history, and checks the whole history. */
  private check(batch: readonly HistoryEntry[]): void {
    this.history = this.history.concat(batch);
    this.counts.operations += batch.length;
    this.counts.unknown += batch.filter(({ completedAt }) => completedAt === undefined).length;
    const result = checkLinearizability(storeModel, this.history);
    if (result.verdict === 'pass') return;
    if (result.verdict === 'unknown')
      throw new Error(
        `the linearizability check ran out of its budget on key ${result.keys.join()}`,
      );
    const withNode = (entry: HistoryEntry) => {
      if (entry.port === undefined) return { ...entry, client: `library client ${entry.client}` };
      const node = this.all.find(({ port }) => port === entry.port)?.id ?? `port ${entry.port}`;
      return { ...entry, client: `client ${entry.client} at ${node}` };
    };
    const { conflict } = result;
    const lines = formatConflict(storeModel, {
      ...conflict,
      operations: conflict.operations.map(withNode),
      context: conflict.context.map(withNode),
    });
    throw new Error(['linearizability violation', ...lines].join('\n'));
  }
}
