/** Describes what a student's store did with the operation that a test of the rubric examines. */

import { describeResult } from '../format/describe-event';
import { formatNodes } from '../../analysis/summary/describe-ring-change';
import { RepeatedReplies } from '../operations/repeated-replies';
import { type OutcomeEvent, toSimulationEvent } from '../../history/event';
import type { RunRecord } from '../../history/run';
import { type Address, nodeName, parseAddress } from '../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import { CustomStoreNode } from '../../plugins/running/custom-store-node';
import { INVALID_KEY } from '../../course/timeline';
import type { Mistake } from './mistake';

const REPLICAS = 3;
const QUORUM = 2;

interface Operation {
  readonly start: EventView<'invoked'>;
  /** The key's replicas in the coordinator's view, and which of those nodes were down. */
  replicas: readonly Address[];
  down: readonly Address[];
  readonly served: OutcomeEvent[];
  end?: OutcomeEvent;
  repeat?: string | undefined;
}

export class StoreMistakes implements EventSink {
  readonly kinds = [
    'invoked',
    'served',
    'completed',
    'crashed',
    'sent',
    'delivered',
    'timer',
  ] as const;
  private readonly operations = new Map<number, Operation>();
  /** The operation that the running handler has begun. */
  private begun: Operation | undefined;
  private readonly crashed = new Set<Address>();
  private readonly repeats = new RepeatedReplies();

  on(view: ViewFor<StoreMistakes>): void {
    const { kind, node } = view;
    this.repeats.on(view);
    if (kind === 'crashed') this.crashed.add(node);
    else if (kind === 'invoked') {
      this.begun = { start: view.copy(), replicas: [], down: [], served: [] };
      this.operations.set(view.data.request, this.begun);
      this.repeats.follow(view);
    } else if (kind === 'served')
      this.operations.get(view.data.request)?.served.push(toSimulationEvent(view));
    else if (kind === 'completed') {
      const ending = { end: toSimulationEvent(view), repeat: this.repeats.describe(view) };
      Object.assign(this.operations.get(view.data.request)!, ending);
    }
  }

  afterHandler(_event: number, _node: Address, reactor: object): void {
    const { begun } = this;
    this.begun = undefined;
    if (begun === undefined || !(reactor instanceof CustomStoreNode)) return;
    begun.replicas = reactor.replicasOf(begun.start.data.key);
    begun.down = begun.replicas.filter((replica) => this.crashed.has(replica));
  }

  /** Returns the test's operation or, if it has many, the first that went wrong. */
  operationOf(test: string, { plan }: RunRecord): Operation | undefined {
    const prefix = test === 'create' ? 'insert ' : `${test} `;
    const succeededEverywhere = (request: number) => {
      const { served = [], end } = this.operations.get(request) ?? {};
      return end?.outcome === 'ok' && served.filter(isOk).length === REPLICAS;
    };
    const step =
      plan.operations.find(({ id }) => id === test) ??
      plan.operations.find(
        ({ id, request }) => id.startsWith(prefix) && !succeededEverywhere(request),
      ) ??
      // If every delete succeeded, that includes the one that had to fail.
      plan.operations.find(({ id }) => id === `${test} invalid`);
    return step && this.operations.get(step.request);
  }

  mistakeOf(test: string, run: RunRecord): Mistake | undefined {
    const operation = this.operationOf(test, run);
    if (operation === undefined) return undefined;
    // A key that was created in the wrong place spoils every later operation on it.
    const { key } = operation.start.data;
    const first = [...this.operations.values()].find(({ start }) => start.data.key === key)!;
    return (
      misplacement(first) ??
      misplacement(operation) ??
      this.latenessOf(test, run) ??
      describeEnding(operation, run.scenario.durationTicks - 1)
    );
  }

  /**
   * A test of reads or updates counts the log lines until the next test begins. A late response
   * therefore fails its own test, and a late success is one line too many for a later one.
   */
  latenessOf(test: string, { plan }: RunRecord): Mistake | undefined {
    const steps = plan.operations.filter(({ id }) => id.startsWith('T'));
    const own = steps.find(({ id }) => id === test);
    const deadlineOf = (tick: number) => steps.find(({ at }) => at > tick)?.at ?? Infinity;
    const isLikeOwn = (end: OutcomeEvent) =>
      isOk(end) && this.operations.get(own!.request)?.end?.outcome === 'ok';
    for (const step of own ? [own, ...steps.filter(({ at }) => at < own.at)] : []) {
      const { end } = this.operations.get(step.request) ?? {};
      const deadline = deadlineOf(step.at);
      if (end === undefined || end.time < deadline) continue;
      if (step !== own && !(isLikeOwn(end) && deadlineOf(end.time) === deadlineOf(own!.at)))
        continue;
      const text = `${end.node} responded too late to the ${step.operation} of "${end.key}" from tick ${step.at}: at tick ${end.time}. The response to ${step.id} must come before tick ${deadline}, when the next test begins.`;
      return {
        text: step === own ? text : `${text} It counted toward ${test} instead.`,
        clues: { evidence: [end.id] },
      };
    }
    return undefined;
  }
}

function misplacement({ start, replicas, served }: Operation): Mistake | undefined {
  const stray = served.find((each) => !replicas.includes(addressOf(each)));
  if (stray === undefined) return undefined;
  const { key, operation } = start.data;
  const text = `"${key}" belongs on ${namesOf(replicas)}, which replicasOf returns, but its ${operation} at tick ${start.time} went to ${namesOf(served.map(addressOf))}.`;
  return { text, clues: { evidence: [stray.id], tick: served.at(-1)!.time } };
}

function describeEnding(
  { start, replicas, down, served, end, repeat }: Operation,
  lastTick: number,
): Mistake {
  const { key, operation } = start.data;
  const what = `the ${operation} of "${key}" from tick ${start.time}`;
  const coordinator = nodeName(start.node);
  const servers = served.map(addressOf);
  const results = [...new Set(served.map(describeResult))].map((result) => {
    const nodes = served.filter((each) => describeResult(each) === result).map(addressOf);
    return `${result} on ${namesOf(nodes)}`;
  });
  const silent = replicas.filter((node) => !down.includes(node) && !servers.includes(node));
  const twice = served.find((each, i) => servers.indexOf(addressOf(each)) < i);
  const exists = key !== INVALID_KEY;
  const wrong = served.find((each) => (exists ? each.reason === 'no such key' : isOk(each)));
  const agreed = new Set(
    served.filter((each) => isOk(each) && each.id < (end?.id ?? 0)).map(addressOf),
  );
  const sentences = [
    end === undefined
      ? `${coordinator} never called respond for ${what}.`
      : `${coordinator} responded at tick ${end.time} that ${what} ${describeResult(end)}.`,
    repeat,
    end?.outcome === 'ok' &&
      agreed.size < QUORUM &&
      `It needs a quorum of ${QUORUM}, but had ${agreed.size}.`,
    results.length > 0 && `The ${operation} ${results.join(', and ')}.`,
    down.length > 0 && `Of its replicas, ${namesOf(down)} had crashed.`,
    silent.length > 0 &&
      `${namesOf(silent)} should have executed it, but never called host.recordServed.`,
    twice && `${twice.node} called host.recordServed more than once.`,
    wrong &&
      (exists
        ? `${wrong.node} is a replica, but did not find the key.`
        : "The key does not exist, so each replica must report 'notFound'."),
  ];
  const text = sentences.filter(Boolean).join(' ');
  const tick = end ? Math.max(end.time, served.at(-1)?.time ?? 0) : lastTick;
  return { text, clues: { evidence: [(twice ?? wrong ?? end ?? start).id], tick } };
}

function isOk({ outcome }: OutcomeEvent): boolean {
  return outcome === 'ok';
}

function addressOf({ node }: OutcomeEvent): Address {
  return parseAddress(node)!;
}

function namesOf(nodes: readonly Address[]): string {
  return formatNodes(nodes.toSorted((a, b) => a - b));
}
