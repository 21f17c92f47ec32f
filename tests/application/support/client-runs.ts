/** Runs simulated clients against stub nodes whose responses the test controls. */

import { type Address, isClient } from '../../../src/host/base/address';
import type { Host, Reactor, TimerKind } from '../../../src/host/host';
import type { Message } from '../../../src/host/base/message';
import { nodeEvents, nodeMessages } from '../../../src/node/node';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import { COURSE_RING } from '../../../src/hash-table/ring/placement/ring-settings';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import { NO_VERSION } from '../../../src/hash-table/data/record';
import type { StoreOptions } from '../../../src/hash-table/store/store-options';
import type { Outcome } from '../../../src/hash-table/messages/store-events';
import type {
  OperationResponse as AnswerMessage,
  Operation,
  Reason,
} from '../../../src/hash-table/messages/store-messages';
import { Kernel } from '../../../src/simulation/kernel';
import { type ClientsOptions, clientsOf } from '../../../src/scenario/sections/clients';
import { ClientRunner } from '../../../src/application/workload/client-runner';
import {
  clientReactor,
  type ClientSetting,
} from '../../../src/application/workload/client-reactors';
import { constant } from '../../support/toy-protocol';

/** A request that a node received from a client. */
export interface Attempt extends Operation {
  readonly time: number;
  readonly node: Address;
}

/** The result of an operation as seen by its client. */
export interface ClientResult extends Operation {
  readonly time: number;
  readonly node: Address;
  readonly outcome: Outcome;
}

/** Chooses a stub node's response and its delay in ticks. Returns undefined to never respond. */
export type Respond = (attempt: Attempt) => Response | undefined;

interface Response {
  readonly outcome: Outcome;
  readonly after?: number;
  readonly value?: string;
  readonly reason?: Reason;
  /** The timestamp of the version in the response. By default the response has no version. */
  readonly timestamp?: number;
}

export const CLIENTS: ClientsOptions = {
  count: 1,
  loop: 'open',
  intervalTicks: 10,
  keys: { count: 1, distribution: 'uniform' },
  mix: { read: 0.5, update: 0.4, delete: 0.1 },
  timeoutTicks: 100,
  retries: 0,
  backoffTicks: 0,
  firstTick: 0,
  lastTick: 1000,
};

const STORE: StoreOptions = {
  replicas: 3,
  readQuorum: 2,
  writeQuorum: 2,
  operationTimeoutTicks: 20,
  offerRetryTicks: 5,
};
const RING = { settings: COURSE_RING, initial: ringOf(createTokenSpace(COURSE_RING), []) };

const ANSWER: TimerKind = { name: 'answer', layer: 'store' };

export class ClientRun {
  readonly asked: Attempt[] = [];
  readonly attempts: Attempt[] = [];
  readonly answered: ClientResult[] = [];
  readonly simulation: Kernel;

  constructor(
    options: Partial<ClientsOptions>,
    respond: Respond = () => ({ outcome: 'ok' }),
    { nodes = 5, seed = '1', down = [] as readonly Address[], isHybrid = false } = {},
  ) {
    const clients = { ...CLIENTS, ...options };
    const store = isHybrid ? { ...STORE, clock: 'hybrid' as const } : STORE;
    const setting: ClientSetting = {
      coordinator: 'node',
      standalone: { store, ring: RING },
      nodes: Array.from({ length: nodes }, (_, i) => 1 + i),
      clients,
    };
    this.simulation = new Kernel({
      seed,
      nodes,
      nodeOrder: 'arrival',
      network: { delay: constant(1), maxMessageBytes: 3983, maxInFlight: 1000 },
      disk: { latencyTicks: 0, maxRecords: 0 },
      reactor: {
        messages: nodeMessages,
        events: nodeEvents,
        create: (host) =>
          isClient(host.self) ? clientReactor(host, setting) : this.reactor(host, respond),
      },
      clients: clients.count,
    });
    this.simulation.subscribe({
      kinds: ['asked', 'answered'],
      on: ({ kind, time, node, data }) => {
        if (kind === 'asked') this.asked.push({ ...(data as unknown as Operation), time, node });
        else this.answered.push({ ...(data as unknown as ClientResult), time, node });
      },
    });
    for (let node = 1; node <= nodes; node++) {
      if (!down.includes(node)) this.simulation.start(node);
    }
    new ClientRunner(this.simulation, clients);
    for (const client of clientsOf('node', clients)) this.simulation.start(client);
  }

  run(ticks = 2000): this {
    this.simulation.advance(ticks);
    return this;
  }

  /** Returns all attempts of one client request, including retries. */
  attemptsAt(request: number, client = 1): Attempt[] {
    return this.attempts.filter((each) => each.request === request && each.client === client);
  }

  private reactor(host: Host, respond: Respond): Reactor {
    const waiting: { readonly to: Address; readonly answer: AnswerMessage }[] = [];
    const onMessage = (from: Address, message: Message) => {
      const asked = message as Operation;
      const attempt = { ...asked, time: host.monotonicNow(), node: host.self };
      this.attempts.push(attempt);
      const response = respond(attempt);
      if (response === undefined) return true;
      const { client, request } = attempt;
      const { outcome, after = 1, value = attempt.value, reason = '', timestamp } = response;
      const version = timestamp === undefined ? NO_VERSION : { ...NO_VERSION, timestamp };
      const answer: AnswerMessage = {
        kind: 'answer',
        client,
        request,
        outcome,
        reason,
        value,
        version,
      };
      host.setTimer(after, ANSWER, waiting.push({ to: from, answer }) - 1);
      return true;
    };
    return {
      start: () => undefined,
      leave: () => undefined,
      onDisk: () => undefined,
      onMessage,
      inspect: () => undefined,
      onCommand: () => undefined,
      onTimer: (_kind: TimerKind, index: number) => {
        const { to, answer } = waiting[index]!;
        host.send(to, answer);
      },
    };
  }
}
