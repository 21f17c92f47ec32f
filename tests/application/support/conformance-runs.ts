/** Runs cases of the conformance suite. */

import { createApplication } from '../../../src/application/create-application';
import type { ConformanceCase } from '../../../src/application/conformance/case';
import { CASES } from '../../../src/application/conformance/cases';
import {
  CaseChecker,
  type CaseResult,
  scenarioOfCase,
} from '../../../src/application/conformance/conformance';
import { PROTOCOLS, type Protocols } from '../../../src/membership/protocols';

export const PROTOCOL_NAMES = [...PROTOCOLS.keys()];

/** Runs one case and returns its result. */
export function caseResult(
  each: ConformanceCase,
  protocol: string,
  seed: string,
  protocols: Protocols = PROTOCOLS,
): CaseResult {
  const scenario = scenarioOfCase(each, protocol, protocols, seed);
  const judge = new CaseChecker(scenario);
  const application = createApplication(scenario, seed, judge.sinks);
  application.advance();
  return judge.finish(application.run());
}

/** Runs every case with seeds 1 to `seeds` and describes each failure. */
export function failedCases(protocol: string, seeds: number, protocols?: Protocols): string[] {
  return CASES.flatMap((each) => {
    const results = Array.from({ length: seeds }, (_, i) => {
      const seed = String(i + 1);
      const { result, unmet } = caseResult(each, protocol, seed, protocols);
      const reasons = unmet.map(({ check, reason }) => `${check}: ${reason}`).join('; ');
      return result === 'pass' ? '' : `${each.name}, seed ${seed}: ${result}: ${reasons}`;
    });
    return results.filter((line) => line !== '');
  });
}
