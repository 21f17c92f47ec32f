/**
 * Selects the steps of a report on servers and clients. A black box shows no state, so the report
 * follows the faults and the values of the failure through the system calls.
 */

import type { SimulationEvent } from '../../../history/event';
import { nodeName } from '../../../host/base/address';
import { appMachines, hostNamesOf } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import { valuesIn } from '../format/payload';
import { CallDescriber } from '../story/describe-calls';
import { formatSource } from '../story/format-source';
import { type Act, isSameLine, type SystemTrace } from '../story/system-trace';
import type { Story, StoryStep } from '../story/types';
import { timeOf } from '../times';
import {
  describeEpisode,
  type Episode,
  episodesOf,
  isReply,
  replySitesOf,
  valuesOf,
} from './program-steps';
import { hangsOf } from './hangs';

const STEPS_MAX = 60;
/** The report follows this many of the earliest and of the latest faults. */
const FAULTS_MAX = 3;
const VALUES_MAX = 3;
/** A step that occurs more often is shown only for its first and its last time. */
const REPEATS_MAX = 3;
/** The distance of a step that has each of these reasons to be shown, and what lessens a reason. */
const DISTANCE = { needed: 0, direct: 1, value: 2, mishap: 3, other: 9, repeated: 3, routine: 5 };

interface Candidate {
  step: StoryStep;
  readonly episode?: Episode;
  values: ReadonlySet<string>;
  distance: number;
  /** Whether it is the first of many equal steps. */
  isPolling?: boolean;
}

/**
 * @param events the steps that are not system calls: faults, Redis commands, assertions and exits
 * @param end the time of the failure
 */
export function tellPrograms(
  scenario: Scenario,
  trace: SystemTrace,
  events: readonly StoryStep[],
  subject: SimulationEvent,
  end: number,
): Pick<Story, 'steps' | 'notes'> {
  const nameOf = hostNamesOf(scenario);
  const describer = new CallDescriber(trace, scenario, nameOf);
  const context = {
    trace,
    describer,
    nameOf,
    replySites: replySitesOf(trace),
    tickMicros: scenario.tickMicros,
  };
  const machines = appMachines(scenario).filter(({ app }) => app.client);
  const clients = machines.map(({ name }) => name);
  // A server that fails by itself has not been waiting.
  const hangs = machines.some(({ address }) => nodeName(address) === subject.node)
    ? hangsOf(end, context)
    : [];
  const hasHang = (episode?: Episode) => hangs.some(({ turn }) => episode?.turns.includes(turn));
  const all = [
    ...episodesOf(trace).map((episode) => ({
      episode,
      step: describeEpisode(episode, context),
      values: valuesOf(episode, describer),
    })),
    ...events.map((step) => ({
      step,
      values: new Set(step.role ? [] : valuesIn(`${step.input} ${step.effects.join()}`)),
    })),
  ]
    .map((each): Candidate => ({ ...each, distance: Infinity }))
    .filter(
      ({ episode, step }) =>
        !episode ||
        step.actions.length > 0 ||
        step.briefInput !== undefined ||
        step.input === 'restart' ||
        hasHang(episode),
    )
    .sort((a, b) => a.step.event - b.step.event);
  const repeats = new Map<Candidate, string>();
  const candidates = fold(all, (last, first, count) => {
    repeats.set(last, ` (${count} times since ${timeOf(first.step.time, scenario)})`);
    first.isPolling = true;
  });
  const stuck = candidates.filter(({ episode }) => hasHang(episode));
  describer.values = rank(candidates, subject, stuck, clients);

  const kept = new Set(
    candidates
      .toSorted((a, b) => a.distance - b.distance || b.step.event - a.step.event)
      .slice(0, STEPS_MAX),
  );
  const shown = candidates.filter((each) => kept.has(each));
  const steps = shown.map((candidate): StoryStep => {
    const { episode, distance } = candidate;
    const step = episode ? describeEpisode(episode, context) : candidate.step;
    const cause = shown.findIndex(
      (each) => each.episode !== undefined && each.episode === episode?.cause,
    );
    const often = repeats.get(candidate) ?? '';
    return {
      ...step,
      input: step.input + often,
      briefInput: step.briefInput && step.briefInput + often,
      ...{ distance, isEssential: distance <= DISTANCE.direct },
      cause: cause < 0 ? undefined : cause,
      details: episode && describer.detailsOf(episode.acts, step.lastEvent),
    };
  });
  const helped = shown
    .flatMap(({ episode, distance, step }) =>
      episode && distance <= DISTANCE.value && !clients.includes(step.node)
        ? describer.factsOf(episode.acts)
        : [],
    )
    .flatMap(({ act: { site, name } }) =>
      !/^(write|send)$/.test(name) || isSameLine(site, trace.helpers.lineOf(site))
        ? []
        : formatSource(site),
    );
  const helpers = [...new Set(helped)].slice(0, VALUES_MAX).join(', ');
  const notes = hangs.map(({ text }) => text);
  if (helpers !== '') notes.push(`Some of these lines call a helper: ${helpers}.`);
  return { steps, notes };
}

/** Leaves out the steps that only repeat others, such as a client's polling. */
function fold(
  all: readonly Candidate[],
  onFolded: (last: Candidate, first: Candidate, count: number) => void,
): Candidate[] {
  const groups = new Map<string, Candidate[]>();
  for (const each of all) {
    const { node, input, effects, source, role, event } = each.step;
    const key = JSON.stringify([node, input, effects, source, [...each.values], role && event]);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)!.push(each);
  }
  const folded = [...groups.values()].filter(({ length }) => length > REPEATS_MAX);
  for (const group of folded) onFolded(group.at(-1)!, group[0]!, group.length);
  const hidden = new Set(folded.flatMap((group) => group.slice(1, -1)));
  return all.filter((each) => !hidden.has(each));
}

/** Sets the distance of each step. Returns the values that it has followed. */
function rank(
  all: readonly Candidate[],
  subject: SimulationEvent,
  stuck: readonly Candidate[],
  clients: readonly string[],
): string[] {
  const byEpisode = new Map(all.map((each) => [each.episode, each]));
  byEpisode.delete(undefined);
  const isClient = ({ step }: Candidate) => clients.includes(step.node);
  // A reply that leads to no action says nothing that the step which sent it does not.
  const isRoutine = (each: Candidate) =>
    isClient(each) ||
    each.isPolling === true ||
    (each.step.actions.length === 0 && /^\d/.test(each.step.input));
  const mark = (each: Candidate | undefined, distance: number, canBeRoutine = true) => {
    if (each !== undefined)
      each.distance = Math.min(
        each.distance,
        distance + (canBeRoutine && isRoutine(each) ? DISTANCE.routine : 0),
      );
  };
  const markCauses = (each: Candidate | undefined, distance: number) => {
    for (let cause = each?.episode?.cause; cause && distance < DISTANCE.other; cause = cause.cause)
      mark(byEpisode.get(cause), distance++);
  };
  const neighbors = (of: Candidate) => {
    const own = all.filter(({ step }) => step.node === of.step.node || of.step.node === '');
    return [own.slice(0, own.indexOf(of)).reverse(), own.slice(own.indexOf(of) + 1)] as const;
  };

  const faults = all
    .filter(({ step }) => step.role === 'fault')
    .filter((_, i, { length }) => i < FAULTS_MAX || i >= length - FAULTS_MAX);
  for (const fault of faults) {
    const [earlier, later] = neighbors(fault);
    mark(fault, DISTANCE.needed, false);
    markCauses(fault, DISTANCE.value);
    mark(
      later.find(({ step }) => step.input === 'restart' && step.node === fault.step.node),
      DISTANCE.direct,
    );
    for (const [i, each] of later.slice(0, 2).entries()) mark(each, DISTANCE.mishap + i);
    mark(earlier[0], DISTANCE.mishap);
  }
  // These are the writes that a power failure lost or tore.
  for (const boot of all.filter(({ episode }) => episode?.turns[0]!.losses?.length)) {
    mark(boot, DISTANCE.direct);
    const writes = neighbors(boot)[0].filter(({ episode }) =>
      episode?.acts.some(({ isSynced }) => isSynced === false),
    );
    for (const [i, each] of writes.slice(0, 2).entries()) mark(each, DISTANCE.direct + 2 * i);
  }
  for (const each of stuck) {
    mark(each, DISTANCE.needed, isClient(each));
    for (const [i, earlier] of neighbors(each)[0].slice(0, 3).entries())
      mark(earlier, DISTANCE.value + i);
  }
  const failure = all.find(({ step }) => step.event === subject.id && step.role === 'failure');
  mark(failure, DISTANCE.needed, false);
  // A history is judged when the client exits, so its last step is no nearer than the others.
  if (failure !== undefined && Reflect.get(subject, 'assertion') !== 'linearizable') {
    const last = neighbors(failure)[0].find(({ episode }) => episode);
    mark(last, DISTANCE.direct, last !== undefined && isClient(last));
    markCauses(last, DISTANCE.direct);
  }
  const mishaps = all.filter(({ episode }) => episode?.acts.some(isMishap));
  for (const [i, each] of mishaps.entries())
    mark(each, DISTANCE.value + Math.min(i, mishaps.length - i), isClient(each));

  const text = ['error', 'name', 'detail', 'text']
    .map((field) => String(Reflect.get(subject, field) ?? ''))
    .join(' ');
  const cited = rarest(valuesIn(text), all);
  const hit = rarest(
    [...faults, ...stuck].flatMap(({ values, episode }) => [
      ...values,
      ...(byEpisode.get(episode?.cause)?.values ?? []),
    ]),
    all,
  );
  const values = cited.length > 0 ? cited : hit;
  for (const value of new Set([...values, ...hit])) {
    const steps = all.filter((each) => each.values.has(value));
    const shapeOf = ({ step }: Candidate) =>
      `${step.node} ${formatSource(step.source)} ${step.actions[0]?.split(' ')[0] ?? ''}`;
    for (const each of steps) {
      const same = steps.filter((other) => shapeOf(other) === shapeOf(each));
      const isRepeated = same.length > REPEATS_MAX && each !== same[0] && each !== same.at(-1);
      mark(
        each,
        DISTANCE.value + (values.includes(value) ? 0 : 2) + (isRepeated ? DISTANCE.repeated : 0),
      );
    }
  }
  // A common value, such as a key, matters in the first replies to a client after the rare ones.
  const common = valuesIn(text).filter((value) => /^\D.*\d/.test(value) && !values.includes(value));
  const since = all.findLastIndex((each) => values.some((value) => each.values.has(value)));
  const replies = all.slice(since + 1).filter(({ episode, values: own }) => {
    const isToClient = episode?.acts.some((act) => isReply(act) && clients.includes(act.target));
    return isToClient === true && common.some((value) => own.has(value));
  });
  for (const [i, each] of replies.slice(0, 2).entries()) mark(each, DISTANCE.direct + 2 * i);
  // Any room that is left goes to the steps around those that matter most.
  const anchors = all.flatMap(({ distance }, i) => (distance === DISTANCE.needed ? i : []));
  for (const [i, each] of all.entries())
    mark(
      each,
      DISTANCE.other + Math.min(all.length - i, ...anchors.map((anchor) => Math.abs(anchor - i))),
    );
  return values;
}

/** Whether an act shows an error, or a request that got no reply. */
function isMishap({ name, message, result }: Act): boolean {
  const isUnanswered = message?.isOpen === false && message.reply === undefined;
  const isRefusal = name === 'send' && /^(5|409|429)/.test(message?.label ?? '');
  return (
    name === 'stderr' ||
    name.startsWith('E') ||
    (isUnanswered && name !== 'send') ||
    isRefusal ||
    /^E(IO|NOSPC)/.test(result?.code ?? '')
  );
}

/** Returns the values that occur in the fewest steps. Small numbers are counts, and identify nothing. */
function rarest(values: readonly string[], all: readonly Candidate[]): string[] {
  const counted = [...new Set(values)]
    .filter((value) => !/^(\d\d?|true|false|null)$/.test(value))
    .map((value) => ({ value, count: all.filter((each) => each.values.has(value)).length }))
    .filter(({ count }) => count > 1)
    .sort((a, b) => a.count - b.count);
  return counted
    .filter(({ count }) => count <= 3 * counted[0]!.count)
    .slice(0, VALUES_MAX)
    .map(({ value }) => value);
}
