/** Tells the selector how the steps of programs depend on each other, and words its choice. */

import { groupsOf } from '../../common/group-by';
import type { SimulationEvent } from '../../history/event';
import { nodeName } from '../../host/base/address';
import { formatSite } from '../../runtime/process-types';
import { programsOf } from '../../scenario/builder/programs';
import { appMachines, hostNamesOf } from '../../scenario/model/machines';
import type { Scenario } from '../../scenario/model/scenario';
import type { CallDescriber } from '../story/describe-calls';
import { formatSource } from '../render/format-source';
import type { Code, Marks, PassingRuns } from '../story/passing-runs';
import { ProgramSources } from '../story/program-sources';
import { type Link, REPEATS_MAX, selectSteps } from '../story/select-steps';
import { suspectLines } from '../story/suspect-lines';
import { isSameLine, parseSource } from '../story/system-trace';
import type { Story, StoryStep } from '../model/story';
import { timeOf } from '../format/times';
import type { EventStep } from './event-steps';
import { hangsOf } from './hangs';
import { type Candidate, candidatesOf, describeEpisode, replySitesOf } from './program-steps';
import { findRace } from './races';

const STEPS_MAX = 13;
/** A step that is farther away is left out, even if there is room. */
const REACH = 4;
const UNSEEN = Number.MAX_SAFE_INTEGER;
/** The report follows this many of the earliest and of the latest faults. */
const FAULTS_MAX = 3;
/** What each kind of link adds to the distance. */
const DISTANCE = { direct: 1, indirect: 2 };

/** The event that a story explains. */
export interface Subject {
  readonly event: SimulationEvent;
  readonly message: string;
  /** The time at which the story ends. */
  readonly end: number;
}

/** @param events the steps that are not system calls: faults, Redis commands, assertions and exits */
export function tellPrograms(
  scenario: Scenario,
  describer: CallDescriber,
  events: readonly EventStep[],
  { event, message, end }: Subject,
  passing: PassingRuns,
): Pick<Story, 'steps' | 'notes' | 'suspects'> {
  const nameOf = hostNamesOf(scenario);
  const { trace } = describer;
  const machines = appMachines(scenario).filter(({ app }) => app.client);
  const clients = machines.map(({ name }) => name);
  const { tickMicros } = scenario;
  const context = {
    trace,
    describer,
    sources: new ProgramSources(programsOf(scenario)),
    nameOf,
    clients,
    tickMicros,
    replySites: replySitesOf(trace),
  };
  // A server that fails by itself has not been waiting.
  const isTest = machines.some(({ address }) => nodeName(address) === event.node);
  const hangs = isTest ? hangsOf(end, context, passing) : [];
  // What a check does about a failure is no cause of it, and a test file is nothing but checks.
  const check = parseSource(Reflect.get(event, 'source') as string);
  const isCheck = (code?: Code) =>
    code !== undefined &&
    (isTest ? code.file === check?.file : event.kind === 'appAsserted' && isSameLine(code, check));
  const unusualOf = (marks: Marks): Marks =>
    new Map([...marks].filter(([key, code]) => passing.rarityOf(key) && !isCheck(code)));
  const race = findRace(context, passing, message);
  const stuck = [...hangs.map(({ turn }) => turn), ...(race?.turns ?? [])];
  const { all, repeats } = fold(candidatesOf(events, context, unusualOf, stuck), scenario);

  const faults = all
    .filter(({ text }) => text.role === 'fault')
    .filter((_, i, { length }) => i < FAULTS_MAX || i >= length - FAULTS_MAX);
  const cited = [event.id, Reflect.get(event, 'conflict') as unknown];
  const anchors = all.flatMap((each): Link<Candidate>[] => {
    if (faults.includes(each) || cited.includes(each.text.event)) return [[each, 0]];
    const isStuck = stuck.some((turn) => each.episode?.turns.includes(turn));
    return isStuck ? [[each, DISTANCE.direct]] : [];
  });
  const selected = selectSteps({
    anchors,
    linksOf: (step, distance, unrelated) => (distance < REACH ? linksOf(step, all, unrelated) : []),
    observations: all.flatMap((step) => (step.isRedundant ? [] : { ...step, step })),
    message,
    passing,
  });
  describer.values = selected.cited;
  const distanceOf = (step: Candidate) =>
    step.isRedundant && !anchors.some(([anchor]) => anchor === step)
      ? UNSEEN
      : (selected.distances.get(step) ?? UNSEEN);
  const nearest = all.toSorted((a, b) => distanceOf(a) - distanceOf(b));
  // What other machines do after a race only follows from it.
  const follows = ({ episode }: Candidate) =>
    race !== undefined &&
    episode?.turns.some(({ id, node }) => id > race.turns[1].id && node !== race.turns[1].node) ===
      true;
  const suspects = suspectLines(
    nearest.filter((step) => !follows(step)).map(({ marks }) => marks),
    passing,
    context.sources,
  );

  const kept = nearest.slice(0, STEPS_MAX).filter((each) => distanceOf(each) <= REACH);
  const shown = all.filter((each) => kept.includes(each));
  const steps = shown.map((candidate): StoryStep => {
    const { episode, marks } = candidate;
    const step = episode ? describeEpisode(episode, context) : candidate.text;
    const cause = shown.findIndex((each) => episode?.cause && each.episode === episode.cause);
    const often = repeats.get(candidate) ?? '';
    const listed = [...marks.values()].filter((code) =>
      suspects?.lines.some((line) => !line.passesError && isSameLine(line, code)),
    );
    // A `catch` that keeps an error to itself says more than the branches around it.
    const ran = listed.find((code) => code!.kind === 'catch') ?? listed[0];
    const isNamed =
      !ran || isSameLine(ran, step.source) || step.effects.join().includes(formatSite(ran));
    const more = isNamed ? [] : [`ran ${formatSource(ran)}`];
    return {
      ...step,
      input: step.input + often,
      briefInput: step.briefInput && step.briefInput + often,
      effects: [...more, ...step.effects],
      actions: [...more, ...step.actions],
      briefEffects: step.briefEffects?.map((each, i) => (i === 0 ? [...more, ...each] : each)),
      // The opening lists the faults, so a short report can do without their own steps.
      distance: !episode && step.role === 'fault' && !step.source ? REACH : distanceOf(candidate),
      cause: cause < 0 ? undefined : cause,
      details: episode && describer.detailsOf(episode.acts, step.lastEvent),
    };
  });
  return { steps, suspects, notes: [...hangs, ...(race ? [race] : [])].map(({ text }) => text) };
}

/** Returns what led to a step and, for a fault, what it led to. */
function linksOf(
  step: Candidate,
  all: readonly Candidate[],
  unrelated: ReadonlySet<Candidate>,
): Link<Candidate>[] {
  const { episode, key, text } = step;
  const earlier = all.slice(0, all.indexOf(step));
  const later = all.slice(all.indexOf(step) + 1);
  const isOwn = (each: Candidate) => each.text.node === text.node;
  const withTurn = (turn: unknown) =>
    earlier.findLast((each) => each.episode?.turns.some((t) => t === turn));
  const at = (distance: number, ...steps: (Candidate | undefined)[]) =>
    steps.map((each): Link<Candidate> => [each, distance]);
  const acts = episode?.acts ?? [];
  const lostWrites = episode?.turns[0]!.losses?.length
    ? earlier.filter((each) => isOwn(each) && each.episode?.acts.some((a) => a.isSynced === false))
    : [];
  // What merely came before a step matters only if it was not about other values.
  const ifRelated = (each?: Candidate) => (each?.episode && unrelated.has(each) ? undefined : each);
  const sender = episode?.cause && withTurn(episode.cause.turns[0]);
  const write = earlier.findLast((each) => key !== undefined && each.key === key && each.isWrite);
  const causes = [
    ...(step.isRedundant ? at(0, ifRelated(sender)) : at(DISTANCE.indirect, sender)),
    ...at(
      DISTANCE.direct,
      episode ? undefined : ifRelated(earlier.findLast((each) => isOwn(each) && !each.isSilent)),
    ),
    ...at(DISTANCE.direct, ...lostWrites.slice(-2)),
    ...at(episode || step.isWrite ? DISTANCE.indirect : DISTANCE.direct, ifRelated(write)),
    ...acts.flatMap(({ name, previous }) =>
      name === 'read' && previous ? at(DISTANCE.indirect, withTurn(previous.turn)) : [],
    ),
  ];
  if (text.role !== 'fault') return causes;
  return [
    ...causes,
    ...at(
      DISTANCE.direct,
      later.find((each) => text.node !== '' && isOwn(each) && each.isRecovery),
    ),
    ...at(
      DISTANCE.indirect,
      later.find((each) => episode !== undefined && each.episode?.cause === episode),
      ...later.filter((each) => key !== undefined && each.key === key).slice(0, 2),
    ),
  ];
}

/** Leaves out the steps that only repeat others, such as a client's polling. */
function fold(steps: readonly Candidate[], scenario: Scenario) {
  const groups = groupsOf(steps, ({ text, values, marks, episode }) => {
    const { node, input, actions, source, role, event } = text;
    const data = [...values, ...marks.keys()];
    return JSON.stringify([node, input, actions, source, data, role && !episode && event]);
  });
  const hidden = new Set<Candidate>();
  const repeats = new Map<Candidate, string>();
  for (const group of groups.filter(({ length }) => length > REPEATS_MAX)) {
    // An unusual step matters when it begins, and a poll when the failure reads it.
    const first = group[0]!;
    const last = group.at(-1)!;
    const [kept, other] = first.marks.size > 0 ? [first, last] : [last, first];
    const time = `${kept === first ? 'until' : 'since'} ${timeOf(other.text.time, scenario)}`;
    repeats.set(kept, ` (${group.length} times ${time})`);
    kept.isRedundant ||= !kept.hasInput && kept.marks.size === 0 && kept.episode !== undefined;
    for (const each of group) if (each !== kept) hidden.add(each);
  }
  return { all: steps.filter((each) => !hidden.has(each)), repeats };
}
