/** Runs `burst` steps: requests that clients send in addition to their workload. */

import { type Address, clientNumber } from '../../host/base/address';
import type { Faults } from '../../scenario/generated/validators';
import { DEFAULT_BURST_KEYS } from '../../scenario/model/fault-plan';
import type { Kernel } from '../../simulation/kernel';
import type { Deployment } from '../simulated-server/deployment';
import type { ClientOperation } from '../../node/client/client-events';
import { changeOf } from '../../hash-table/data/change';

type BurstOperation = NonNullable<Faults['burst']['operations']>[number];

/** The request numbers of bursts lie between those of a client's workload and of its cache. */
const FIRST_REQUEST = 0x4000_0000;
/** Sets a TTL of one day, so that the value outlasts the run. */
const EXPIRE = {
  name: 'EXPIRE',
  change: changeOf({ condition: 'present', expiry: 'after', time: 86_400_000 }),
};

export function isBurstRequest(request: number): boolean {
  return request >= FIRST_REQUEST && request < 2 * FIRST_REQUEST;
}

export class BurstRunner {
  private sent = 0;
  private unsent = 0;
  /** The client of each request that has no answer yet. */
  private readonly unanswered = new Map<number, Address>();

  constructor(
    private readonly kernel: Kernel,
    private readonly deployment: Deployment,
  ) {
    kernel.subscribe({
      kinds: ['answered', 'clientCrashed'],
      on: ({ kind, node, data }) => {
        if (kind === 'answered') this.unanswered.delete(data.request);
        else
          for (const [request, client] of this.unanswered)
            if (client === node) this.unanswered.delete(request);
      },
    });
  }

  get isRunning(): boolean {
    return this.unsent + this.unanswered.size > 0;
  }

  begin(burst: Faults['burst']): void {
    const { kernel } = this;
    const clients = burst.burst.filter((client) => kernel.isUp(client));
    const { keys = DEFAULT_BURST_KEYS, operations = ['increment'], overTicks = 0 } = burst;
    const { count = keys.length * operations.length } = burst;
    for (const client of clients) {
      if (burst.scan === true)
        this.deployment.clients.get(client)!.scan(FIRST_REQUEST + ++this.sent);
      for (let i = 0; i < count; i++) {
        const operation = operations[Math.floor(i / keys.length) % operations.length]!;
        this.unsent++;
        kernel.at(kernel.now + Math.floor((i * overTicks) / count), 'application', () => {
          this.unsent--;
          if (kernel.isUp(client)) this.send(client, operation, keys[i % keys.length]!, burst);
        });
      }
    }
  }

  private send(
    client: Address,
    name: BurstOperation,
    key: string,
    { valueBytes = 0, pipeline }: Faults['burst'],
  ): void {
    const number = ++this.sent;
    // Like the workload's values, these are unique integers that leave room for increments.
    const unique = `${number}0000000`.padEnd(valueBytes, 'x');
    const command: ClientOperation = {
      kind: 'operation',
      client: clientNumber(client),
      request: FIRST_REQUEST + number,
      key,
      value: name === 'put' ? unique : name === 'increment' ? '1' : '',
      options: undefined,
      ...(pipeline === true && { isPipelined: true }),
      ...(name === 'expire' ? { operation: 'update', command: EXPIRE } : { operation: name }),
    };
    this.unanswered.set(command.request, client);
    this.kernel.command(client, command);
  }
}
