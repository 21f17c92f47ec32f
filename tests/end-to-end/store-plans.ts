/** Checks the store's guarantees against a given number of random fault plans. */

import * as fc from 'fast-check';
import { violatedGuarantees, storePlan } from './support/store-plans';

export function testStorePlans(numRuns: number): void {
  test(`${numRuns} random plans lose no acknowledged write, resurrect no key and converge`, async () => {
    let within = 0;
    const seeds = fc.integer({ min: 1, max: 1_000_000 }).map(String);
    const property = fc.property(storePlan, seeds, (scenario, seed) => {
      const broken = violatedGuarantees(scenario, seed);
      if (broken === undefined) return;
      within++;
      expect(broken).toEqual([]);
    });
    await fc.assert(property, { seed: 6, numRuns });
    // Most plans must stay within the fault budget, or the test checks too little.
    expect(within).toBeGreaterThan(numRuns * 0.8);
  }, 3_600_000);
}
