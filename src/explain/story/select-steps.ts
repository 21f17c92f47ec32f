/**
 * Selects the steps of every report from three facts: what led to what, what no passing run did, and
 * which steps handled the values that the failure names. The nearer a step, the more it matters.
 */

import { groupsOf } from '../../common/group-by';
import { citedValues } from './cited-values';
import { type Marks, type PassingRuns } from './passing-runs';

/** A step, and its distance from the failure or from the step that leads to it. */
export type Link<Step> = readonly [step: Step | undefined, distance: number];

export interface Observation<Step> {
  readonly step: Step;
  /** Equal for the steps that run the same code. */
  readonly shape: string;
  /** The whole values that it received, sent or stored. */
  readonly values: ReadonlySet<string>;
  /** Whether it stored its values, or replied with them to a client. */
  readonly commits: boolean;
  /** Whether it handles a request or a reply, as opposed to a timer. */
  readonly hasInput: boolean;
  readonly marks: Marks;
}

export interface Facts<Step> {
  /** The steps that are known to matter, such as the failure and the faults. */
  readonly anchors: readonly Link<Step>[];
  /** @param unrelated the steps that handled other values than the message names */
  readonly linksOf: (step: Step, distance: number, unrelated: ReadonlySet<Step>) => Link<Step>[];
  /** Oldest first. Only code that makes system calls or sends Redis commands can be observed. */
  readonly observations: readonly Observation<Step>[];
  /** The failure's message. */
  readonly message: string;
  readonly passing: PassingRuns;
}

export interface Selected<Step> {
  /** Nearest first. */
  readonly distances: Map<Step, number>;
  /** The values of the run that the message names. */
  readonly cited: readonly string[];
}

const STEPS_MAX = 100;
const DISTANCE = { unique: 1, unusual: 3, value: 3, repeated: 4 };
/** More steps of one kind are routine. */
export const REPEATS_MAX = 3;
/** After this many unusual steps, the next ones are more likely effects, and are one farther. */
const UNUSUAL_PER_DISTANCE = 3;

export function selectSteps<Step>(facts: Facts<Step>): Selected<Step> {
  const { anchors, linksOf, observations, message, passing } = facts;
  const { cited, related } = citedValues(message, observations);
  const isUnrelated = (each: Observation<Step>) =>
    cited.length > 0 && each.hasInput && !related.has(each);
  const unusual = unusualSteps(observations, passing, related, isUnrelated);
  const queue: Step[][] = [];
  const add = (links: readonly Link<Step>[], base: number) => {
    for (const [step, distance] of links) if (step) (queue[base + distance] ??= []).push(step);
  };
  add([...anchors, ...unusual, ...valueSteps(related)], 0);
  const unrelated = new Set(observations.filter(isUnrelated).map(({ step }) => step));
  const distances = new Map<Step, number>();
  for (let distance = 0; distance < queue.length; distance++)
    for (const step of queue[distance] ?? []) {
      if (distances.has(step) || distances.size === STEPS_MAX) continue;
      distances.set(step, distance);
      add(linksOf(step, distance, unrelated), distance);
    }
  return { distances, cited };
}

/** Returns one step for each unusual mark: the first that has a cited value, or else the first. */
function unusualSteps<Step>(
  observations: readonly Observation<Step>[],
  passing: PassingRuns,
  related: ReadonlyMap<Observation<Step>, unknown>,
  isUnrelated: (observation: Observation<Step>) => boolean,
): Link<Step>[] {
  const shown = new Set<string>();
  const links: Link<Step>[] = [];
  const counts = { unique: 0, unusual: 0 };
  for (const each of new Set([...related.keys(), ...observations])) {
    const marks = [...each.marks.keys()].filter((mark) => !shown.has(mark));
    const rarities = marks.map((mark) => passing.rarityOf(mark));
    const isUnique = rarities.includes('unique');
    if (!isUnique && (!rarities.includes('unusual') || isUnrelated(each))) continue;
    for (const mark of marks) shown.add(mark);
    const rarity = isUnique ? 'unique' : 'unusual';
    const later = Math.floor(counts[rarity]++ / UNUSUAL_PER_DISTANCE);
    links.push([each.step, DISTANCE[rarity] + later]);
  }
  return links;
}

/** Of many steps that did the same with the same cited values, only the last is near. */
function valueSteps<Step>(
  related: ReadonlyMap<Observation<Step>, readonly string[]>,
): Link<Step>[] {
  const groups = groupsOf(
    [...related.keys()],
    (each) => `${each.shape} ${related.get(each)!.join()}`,
  );
  const sets = groups.map(([first]) => related.get(first!)!);
  return groups.flatMap((group, n) => {
    const own = sets[n]!;
    const isPart = sets.some((set) => set.length > own.length && own.every((v) => set.includes(v)));
    return group.map(({ step, commits }, i): Link<Step> => {
      const repeated = group.length > REPEATS_MAX && i < group.length - 1 ? DISTANCE.repeated : 0;
      return [step, DISTANCE.value - Number(commits) - Number(!isPart) + repeated];
    });
  });
}
