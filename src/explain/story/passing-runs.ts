/** Runs scenarios that are close to a failing one, to learn what is usual in a run that passes. */

import { branchKey, formatSite } from '../../runtime/process-types';
import type { FaultStep } from '../../scenario/model/fault-plan';
import type { Scenario } from '../../scenario/model/scenario';
import type { SeededScenario } from '../../scenario/model/seeding';
import { RunChecks } from '../../analysis/checks/run-checks';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { type Act, SystemTrace, type Turn } from './system-trace';
import type { Source } from '../model/story';

/** What a step did, as keys that are equal across runs. Those that are code map to their place. */
export type Marks = ReadonlyMap<string, Code | undefined>;

export interface Code extends Source {
  /** For a branch, how the decision on this line went, if it can go two ways. */
  readonly isTaken?: boolean;
  readonly kind?: string;
}

/** Each costs about as much as the failing run. */
const VARIANTS = { min: 3, max: 4 };
const MISHAP = 'mishap ';

export class PassingRuns {
  /** Whether the run passes as soon as any one of its fault steps is left out. */
  needsEachFault = false;
  needsNoFault = false;
  /** How many of the similar runs have passed. */
  count = 0;
  private readonly inAny = new Set<string>();
  /** The marks of the run without faults, if that has passed. */
  private healthy: ReadonlySet<string> | undefined;

  get isEmpty(): boolean {
    return this.inAny.size === 0;
  }

  /** A mark is unique if no passing run has it, and unusual if it takes a fault or is an error. */
  rarityOf(mark: string): 'unique' | 'unusual' | undefined {
    if (this.isEmpty) return mark.startsWith(MISHAP) ? 'unusual' : undefined;
    if (!this.inAny.has(mark)) return 'unique';
    return this.healthy?.has(mark) === false ? 'unusual' : undefined;
  }

  /** Tries the scenario without faults, without each fault, with a shorter one and with other seeds. */
  *collect(scenario: Scenario, seed: string, check: string): Task<void> {
    const { faults } = scenario;
    const withFaults = (some: readonly FaultStep[]) => ({
      scenario: { ...scenario, faults: some },
      seed,
    });
    const lacking = faults.map((_, i) => withFaults(faults.toSpliced(i, 1))).reverse();
    const variants = [
      ...(faults.length > 1 ? [withFaults([])] : []),
      ...lacking,
      ...faults.flatMap((step, i) => halved(step).map((each) => withFaults(faults.with(i, each)))),
      ...['a', 'b'].map((suffix) => ({ scenario, seed: seed + suffix })),
    ].slice(0, faults.length < VARIANTS.min ? VARIANTS.min : VARIANTS.max);
    const passed: SeededScenario[] = [];
    for (const variant of variants) {
      const checks = new RunChecks(variant.scenario);
      const trace = new SystemTrace(() => false);
      const run = yield* replay({
        sinks: [...checks.sinks, trace],
        isEnough: () => false,
        variant,
      });
      const { verdicts, expected } = checks.finish(run);
      const all = [...verdicts, ...expected.map(({ verdict }) => verdict)];
      const isHealthy = variant === variants[0] && faults.length > 0;
      if (all.some((each) => each.check === check && each.verdict === 'fail')) {
        this.needsNoFault ||= isHealthy;
        continue;
      }
      const turns = [...trace.turns.values()];
      const marks = marksOf(turns);
      for (const { site, rival } of turns.flatMap(({ waits }) => waits))
        if (rival) this.inAny.add(overlapMark(site));
      for (const mark of marks.keys()) this.inAny.add(mark);
      if (isHealthy) this.healthy = new Set(marks.keys());
      passed.push(variant);
    }
    this.count = passed.length;
    this.needsEachFault = faults.length > 0 && lacking.every((each) => passed.includes(each));
  }
}

function halved(step: FaultStep): FaultStep[] {
  return ['for', 'restartAfter'].flatMap((field) => {
    const ticks = Number(Reflect.get(step, field));
    return ticks > 1 ? { ...step, [field]: ticks >> 1 } : [];
  });
}

/** Returns the branches and lines that some turns ran, their errors, and their endless waits. */
export function marksOf(turns: readonly Turn[]): Marks {
  const marks = new Map<string, Code | undefined>();
  const seen = new Set<Code>();
  const isNew = (code: Code) => !seen.has(code) && seen.add(code);
  for (const { branches, lines, acts, waits } of turns) {
    for (const branch of branches) if (isNew(branch)) marks.set(branchKey(branch), branch);
    for (const line of lines) if (isNew(line)) marks.set(formatSite(line), line);
    for (const { site, isWaiting } of waits) if (isWaiting()) marks.set(waitMark(site), undefined);
    for (const act of acts) {
      const mishap = mishapOf(act);
      if (mishap) marks.set(mishapMark(`${mishap} ${formatSite(act.site)}`), undefined);
    }
  }
  return marks;
}

export const mishapMark = (what: string): string => MISHAP + what;
export const waitMark = (site: Source): string => `wait ${formatSite(site)}`;
export const overlapMark = (site: Source): string => `overlap ${formatSite(site)}`;

/** Names the error that an act shows, if any. */
export function mishapOf({ name, message, result }: Act): string | undefined {
  if (name === 'stderr' || name.startsWith('E')) return name;
  if (name === 'send') return /^[45]\d\d\b/.exec(message?.label ?? '')?.[0];
  const isUnanswered = message?.isOpen === false && message.reply === undefined;
  return isUnanswered ? `unanswered ${name}` : /^E(IO|NOSPC)/.exec(result?.code ?? '')?.[0];
}
