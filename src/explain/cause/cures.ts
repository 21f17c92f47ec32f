/** Finds a safer setting that avoids a failure. The anomalies in `testcases` show each of them. */

import { InputError } from '../../common/input-error';
import { joinWithAnd } from '../../common/join-with-and';
import { UnsupportedError } from '../../simulation/execution-context';
import type { Task } from '../../run/task';
import { runTrial } from '../../run/trial';
import { validateScenario } from '../../scenario/builder/cluster';
import type { Expectation } from '../../scenario/model/expectation';
import type { Scenario } from '../../scenario/model/scenario';
import type { SeededScenario } from '../../scenario/model/seeding';
import type { Section } from '../model/types';
import { type SaferSetting, saferSettings } from './safer-settings';

/** Returns no section unless a rerun with the change has passed the check. */
export function* findCure(seeded: SeededScenario, check: Expectation): Task<Section[]> {
  const all = saferSettings(seeded.scenario, check.check);
  const passes = (settings: readonly SaferSetting[]) => passesWith(seeded, check, settings);
  for (const setting of all) if (yield* passes([setting])) return [describeCure([setting])];
  if (all.length < 2 || !(yield* passes(all))) return [];
  let needed = all;
  for (const setting of all) {
    const rest = needed.filter((each) => each !== setting);
    if (rest.length > 1 && (yield* passes(rest))) needed = rest;
  }
  return [describeCure(needed)];
}

function* passesWith(
  { scenario, seed }: SeededScenario,
  check: Expectation,
  settings: readonly SaferSetting[],
): Task<boolean> {
  const changed = settings.reduce<Scenario>((each, { apply }) => apply(each), scenario);
  try {
    validateScenario(changed);
    const { verdict } = yield* runTrial({ scenario: changed, seed, checks: [check] });
    return verdict?.verdict === 'pass';
  } catch (error) {
    if (error instanceof InputError || error instanceof UnsupportedError) return false;
    throw error;
  }
}

function describeCure(settings: readonly SaferSetting[]): Section {
  const changes = joinWithAnd(settings.flatMap(({ yaml }) => yaml.map((text) => `\`${text}\``)));
  const line = `To avoid this failure, set ${changes}. This run then passes the check, as a rerun has confirmed.`;
  return { role: 'cure', lines: [line] };
}
