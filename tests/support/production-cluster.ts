import type { Application } from '../../src/application/application';
import { createApplication } from '../../src/application/create-application';
import { cluster } from '../../src/api/cluster';
import type { Discovery } from '../../src/application/simulated-server/deployment';
import type { Address } from '../../src/host/base/address';
import type { ActiveNode } from '../../src/node/cluster/active-node';
import type { StartupEvent } from '../../src/node/cluster/cluster-events';
import type { EventSink } from '../../src/host/base/events';
import type { Message } from '../../src/host/base/message';
import type { OperationName } from '../../src/hash-table/messages/store-messages';
import type { StorageOptions } from '../../src/hash-table/storage/storage-options';
import type { Action } from '../../src/scenario/model/fault-plan';
import type { ScenarioSpec } from '../../src/scenario/fluent/input-types';
import { commandOfOperation, endOfOperation } from '../../src/hash-table/requests/operations';
import type { Command, Done, Result } from '../../src/hash-table/requests/command';

export function commandOf(operation: OperationName, key: string, value = ''): Command {
  const { change } = commandOfOperation({
    kind: 'operation',
    client: 0,
    request: 0,
    operation,
    key,
    value,
  });
  return { operation, key, change };
}

const WATCHED = ['purged', 'purgeBlocked', 'retentionShortened', 'peerFailed'] as const;

/** A simulated cluster with the production preset, driven step by step. */
export class ProductionCluster {
  readonly log: (StartupEvent & { readonly node: Address })[] = [];
  readonly application: Application;
  private readonly events: Message[] = [];
  private faults = 0;

  /** @param storage replaces the preset's storage, which a scenario cannot do */
  constructor(options: ScenarioSpec, seed = '1', discovery?: Discovery, storage?: StorageOptions) {
    const scenario = cluster(
      {
        preset: 'production',
        duration: '60min',
        realistic: false,
        ...options,
        network: { maxMessageSize: '3983B', ...(options.network ?? { latency: '2ms' }) },
      },
      { seed },
    );
    const sink: EventSink = {
      kinds: ['startup'],
      on: ({ node, data }) => this.log.push({ node, ...(data as StartupEvent) }),
    };
    this.application = createApplication(
      { ...scenario, cluster: { ...scenario.cluster, ...(storage && { storage }) } },
      seed,
      [sink, { kinds: WATCHED, on: ({ data }) => this.events.push(data as Message) }],
      { hasFingerprint: false },
    );
    this.application.deployment!.discovery = discovery;
  }

  wait(seconds: number): this {
    this.application.advanceTo(this.application.now + 1000 * seconds);
    return this;
  }

  /** Applies the faults in one tick. */
  inject(...actions: Action[]): this {
    const at = this.application.now + 1;
    for (const action of actions)
      this.application.addFault({ id: `fault ${++this.faults}`, at, ...action });
    this.application.advanceTo(at + 1);
    return this;
  }

  get lastFaultId(): string {
    return `fault ${this.faults}`;
  }

  /** Stops, backs up and restarts each node in turn. */
  backUp(...nodes: Address[]): this {
    for (const node of nodes)
      this.inject(
        { crash: { nodes: [node] }, restartAfter: 10 },
        { backup: { nodes: [node] } },
      ).wait(3);
    return this;
  }

  directory(node: Address) {
    return this.application.deployment!.server(node).directory;
  }

  active(node: Address): ActiveNode | undefined {
    const { kernel, deployment } = this.application;
    return kernel.isUp(node) ? deployment!.server(node).reactor!.active : undefined;
  }

  eventsOf(kind: (typeof WATCHED)[number]): Message[] {
    return this.events.filter((event) => event.kind === kind);
  }

  /** The nodes that reported a step, in order. */
  reported(step: StartupEvent['step']): Address[] {
    return this.log.filter((event) => event.step === step).map(({ node }) => node);
  }

  /** Returns the value, or the reason for a failure. */
  request(node: Address, operation: OperationName, key: string, value = ''): string {
    const {
      outcome,
      reason,
      value: found,
    } = endOfOperation(operation, value, this.execute(node, commandOf(operation, key, value)));
    return outcome === 'ok' ? found : reason;
  }

  execute(node: Address, command: Command): Result {
    return this.await((done) => {
      this.submit(node, command, done);
    });
  }

  /** Starts a command. It must be called from within `await`. */
  submit(node: Address, command: Command, done: Done): void {
    this.active(node)!.submit(command, done);
  }

  await<T>(begin: (done: (result: T) => void) => void): T {
    const results: T[] = [];
    this.application.kernel.at(this.application.now + 1, 'application', () => {
      begin((result) => results.push(result));
    });
    for (let i = 0; i < 2000 && results.length === 0; i++) this.wait(0.01);
    expect(results).toHaveLength(1);
    return results[0]!;
  }
}
