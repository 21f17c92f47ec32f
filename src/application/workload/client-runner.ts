/**
 * Generates the client workload. Each random choice (operation, key, delay) depends only on the
 * seed, the client and the request number, not on earlier outcomes. Unless the keys are preloaded,
 * the first client to pick a key creates it. A client whose update fails creates that key again.
 */

import { type Address, clientAddress, clientNumber } from '../../host/base/address';
import { firstRequestOf } from '../../hash-table/messages/request-numbers';
import { operationOptions } from '../../hash-table/messages/operation-options';
import type { StoredRecord } from '../../host/stored-record';
import type { StoreAnsweredEvent } from '../../hash-table/messages/store-events';
import {
  ATOMIC_OPERATIONS,
  type Operation,
  type OperationName,
} from '../../hash-table/messages/store-messages';
import { delayOf } from '../../simulation/network/delay';
import type { KeyedRandom } from '../../simulation/random';
import type { Kernel } from '../../simulation/kernel';
import { isWithoutValue } from '../../scenario/sections/workload';
import { isBurstRequest } from './burst-runner';
import {
  type ClientsOptions,
  COMMAND_KINDS,
  type CommandKind,
  writesIntegers,
} from '../../scenario/sections/clients';
import type { ClientOperation } from '../../node/client/client-events';
import type { Change } from '../../hash-table/data/change';
import { generateCommand, LOCK_KEY } from './commands';
import { type KeyChooser, keyChooser } from './key-chooser';
import type { Preloader } from './preloader';
import { ValuePadder } from './values';
import { WATCH_COMMAND } from '../simulated-server/procedures';

const RANDOM_RANGE = 0x1_0000_0000;
const ATOMIC_KINDS = [...ATOMIC_OPERATIONS, ...COMMAND_KINDS];

/** An entry of the mix. */
type Kind = OperationName | CommandKind;

class Client {
  /** Keys whose update failed. The client creates them again before any other operation. */
  readonly toCreate: string[] = [];
  /** With vector clocks, the context of the client's last read of each key. */
  readonly contexts = new Map<string, StoredRecord>();
  /** The last value that the client saw for each key, if it compares values. */
  readonly values = new Map<string, string>();
  /** The change by which the client acquired the lock, until it releases or loses the lock. */
  acquired: Change | undefined;
  /** The key that the client has just watched, and what its WATCH returned. */
  watched: { readonly key: string; readonly watch: string } | undefined;
  /** The next request number. */
  request = 1;
  /** Counts the client's starts. */
  boot = 0;
  /** The client's next request, if it is scheduled. Replacing this object cancels that request. */
  due: { readonly tick: number } | undefined;

  constructor(readonly number: number) {}

  get address(): Address {
    return clientAddress(this.number);
  }
}

export class ClientRunner {
  /** The number of requests so far. */
  begun = 0;
  private surge = 1;
  private readonly clients: Client[] = [];
  private readonly draws: Readonly<Record<'operation' | 'key' | 'gap' | 'command', KeyedRandom>>;
  private readonly chooseKey: KeyChooser;
  private readonly padder: ValuePadder;
  /** Key names by index; undefined until a client first picks the key. */
  private readonly keyNames: (string | undefined)[];

  constructor(
    private readonly kernel: Kernel,
    private readonly options: ClientsOptions,
    private readonly mayCreate = true,
    private readonly preloader?: Preloader,
  ) {
    const { random } = kernel;
    this.draws = {
      operation: random.keyed('client operation'),
      key: random.keyed('client key'),
      gap: random.keyed('client gap'),
      command: random.keyed('client command'),
    };
    this.chooseKey = keyChooser(options, random);
    this.padder = new ValuePadder(options, random);
    this.keyNames = new Array<string | undefined>(options.keys.count);
    for (let number = 1; number <= options.count; number++) this.clients.push(new Client(number));
    kernel.subscribe({
      kinds: ['answered'],
      on: ({ data }) => {
        this.onAnswered(data);
      },
    });
    kernel.subscribe({
      kinds: ['clientStarted'],
      on: ({ node }) => {
        const client = this.clients[clientNumber(node) - 1];
        if (client === undefined) return;
        client.boot++;
        client.watched = undefined;
        client.request = firstRequestOf(client.boot);
        const { boot } = client;
        this.afterPreload(() => {
          if (client.boot === boot) this.beginAt(client, Math.max(kernel.now, options.firstTick));
        });
      },
    });
  }

  /** Multiplies the clients' request rate, or divides their think time, from now on. */
  scale(factor: number): void {
    const { now } = this.kernel;
    if (factor === this.surge) return;
    this.surge = factor;
    if (now < this.options.firstTick) return;
    // Gaps are memoryless, so drawing the current ones again gives exactly the new rate.
    for (const client of this.clients)
      if (client.due !== undefined && client.due.tick > now) this.next(client, client.request, now);
  }

  private beginAt(client: Client, tick: number): void {
    const due = { tick };
    client.due = due;
    if (tick > this.options.lastTick) return;
    this.kernel.at(tick, 'application', () => {
      this.afterPreload(() => {
        if (client.due === due && this.kernel.isUp(client.address)) this.begin(client);
      });
    });
  }

  private afterPreload(action: () => void): void {
    if (this.preloader) this.preloader.whenReady(action);
    else action();
  }

  private begin(client: Client): void {
    this.begun++;
    const request = client.request++;
    this.kernel.command(client.address, this.operationOf(client, request));
    if (this.options.loop === 'open') this.next(client, request);
  }

  private next(client: Client, request: number, draw = 0): void {
    const { intervalTicks, loop } = this.options;
    const meanTicks = Math.max(intervalTicks / this.surge, loop === 'open' ? 0 : 1);
    // A surge can make an open loop send several requests in one tick.
    const floorTicks = meanTicks < 1 ? 0 : 1;
    const gap = { distribution: 'exponential', floorTicks, meanTicks } as const;
    const ticks = delayOf(gap, drawOf(this.draws.gap, client, request, draw));
    this.beginAt(client, this.kernel.now + ticks);
  }

  private operationOf(client: Client, request: number): Operation {
    const { operation, key } = this.choose(client, request);
    if (isCommandKind(operation)) return this.commandOf(client, request, operation, key);
    const isWrite = !isWithoutValue(operation);
    const expected = operation === 'compareAndSet' ? (client.values.get(key) ?? '') : undefined;
    const { ttlTicks } = this.options;
    const context =
      operation === 'put' || operation === 'delete' ? client.contexts.get(key) : undefined;
    return {
      kind: 'operation',
      client: client.number,
      request,
      operation,
      key,
      value: isWrite ? this.valueOf(client, request) : operation === 'increment' ? '1' : '',
      options: operationOptions({ ttlTicks: isWrite ? ttlTicks : undefined, context, expected }),
    };
  }

  private commandOf(
    client: Client,
    request: number,
    kind: CommandKind,
    key: string,
  ): ClientOperation {
    let draws = 0;
    const command = generateCommand(kind, {
      below: (count) => drawOf(this.draws.command, client, request, draws++) % count,
      now: this.kernel.now,
      // A lock's value is only the name of its owner.
      value: kind === 'lock' ? this.nameOf(client, request) : this.valueOf(client, request),
      seen: client.values.get(key) ?? '',
      acquired: client.acquired,
      watch: client.watched?.watch,
    });
    client.watched = undefined;
    const { action, condition, returns, expiry, operand: value, time } = command.change;
    const common = { kind: 'operation', client: client.number, request, key, value } as const;
    // A SET that does not depend on the key is a put, which can avoid a round of consensus.
    if (action !== 'set' || condition !== 'always' || returns !== 'nothing' || expiry === 'keep')
      return { ...common, operation: 'update', command };
    const ttlTicks = expiry === 'at' ? Math.max(1, time - this.kernel.now) : time;
    return { ...common, operation: 'put', options: operationOptions({ ttlTicks }) };
  }

  private valueOf(client: Client, request: number): string {
    return this.padder.written(this.nameOf(client, request), client.number, request);
  }

  /** Values are unique, so a read identifies the write that it saw. */
  private nameOf({ number }: Client, request: number): string {
    if (!writesIntegers(this.options)) return `v${number}.${request}`;
    // The trailing zeros leave room for increments.
    return `${request}${String(number).padStart(4, '0')}000`;
  }

  private choose(client: Client, request: number): { operation: Kind; key: string } {
    if (client.watched !== undefined) return { operation: 'transaction', key: client.watched.key };
    const again = client.toCreate.shift();
    if (again !== undefined) return { operation: 'create', key: again };
    const number = this.drawKey(client, request);
    const drawn = this.drawOperation(client, request);
    if (drawn === 'lock') return { operation: drawn, key: LOCK_KEY };
    const known = this.keyNames[number];
    if (known !== undefined) return { operation: drawn, key: known };
    const key = `k${number + 1}`;
    this.keyNames[number] = key;
    // This is the first use of the key, so create it. Keep a put, which also creates the key.
    const isKept = drawn === 'put' || !this.mayCreate || this.preloader?.hasLoaded(key) === true;
    return { operation: isKept ? drawn : 'create', key };
  }

  private drawOperation(client: Client, request: number): Kind {
    const { read, update, put = 0 } = this.options.mix;
    const share = drawOf(this.draws.operation, client, request) / RANDOM_RANGE;
    if (share < read) return 'read';
    if (share < read + update) return 'update';
    let upTo = read + update + put;
    if (share < upTo) return 'put';
    return ATOMIC_KINDS.find((name) => share < (upTo += this.options.mix[name] ?? 0)) ?? 'delete';
  }

  /** Returns a zero-based key index. */
  private drawKey(client: Client, request: number): number {
    const share = drawOf(this.draws.key, client, request) / RANDOM_RANGE;
    return this.chooseKey(client.number, request - firstRequestOf(client.boot), share);
  }

  private onAnswered({
    client: number,
    request,
    operation,
    key,
    value,
    outcome,
    context,
    command,
    result,
  }: StoreAnsweredEvent): void {
    if (isBurstRequest(request)) return;
    const client = this.clients[number - 1]!;
    if (context !== undefined) client.contexts.set(key, context);
    const { compareAndSet = 0, change = 0, script = 0 } = this.options.mix;
    const showsValue = outcome === 'ok' && (command?.change.action ?? 'set') === 'set';
    if (showsValue && compareAndSet + change + script > 0) client.values.set(key, value);
    if (command?.name === WATCH_COMMAND.name && result !== undefined)
      client.watched = { key, watch: result.number };
    if (key === LOCK_KEY) {
      if (outcome === 'fail' || command?.name === 'unlock') client.acquired = undefined;
      else if (outcome === 'ok' && command?.name === 'lock') client.acquired = command.change;
    }
    if (operation === 'update' && outcome === 'fail' && command === undefined && this.mayCreate)
      client.toCreate.push(key);
    if (this.options.loop === 'closed') this.next(client, request);
  }
}

function isCommandKind(kind: Kind): kind is CommandKind {
  return COMMAND_KINDS.some((each) => each === kind);
}

/** Returns a random number that depends only on the seed, the client, the request and `index`. */
function drawOf(draw: KeyedRandom, { number, boot }: Client, request: number, index = 0): number {
  return draw.of(number, request - firstRequestOf(boot) + 1, boot - 1, index);
}
