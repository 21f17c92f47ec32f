import * as fc from 'fast-check';
import { runScenario } from '../../src/index';
import { EVERY_STORE_SETTING } from '../support/every-store-setting';
import { explained } from '../support/explained-runs';
import { randomScenario, seeds } from '../support/random-plans';
import { scaledTrials } from '../support/trials';
import { expectEveryKindToFit, expectToFit } from './screen-fit';

test('any event of a random run has an explanation that fits the screen', async () => {
  const kinds = new Set<string>();
  await fc.assert(
    fc.property(randomScenario, seeds, fc.nat(), (scenario, seed, pick) => {
      const { events } = runScenario(scenario, { seed, events: 'messages' });
      const of = [...new Set([...events].map(({ kind }) => kind))];
      // Pick the kind first, so that rare kinds are sampled as often as common ones.
      const all = events.where({ kind: of[pick % of.length]! });
      const event = all[Math.floor(pick / of.length) % all.length]!;
      kinds.add(event.kind);
      const lines = explained(scenario, seed, event.id);
      expect(lines[0]).toMatch(/^\S/);
      expectToFit(lines);
    }),
    { numRuns: scaledTrials(300) },
  );
  expect(kinds.size).toBeGreaterThan(12);
});

test('every event kind in a run with every store setting has an explanation that fits the screen', () => {
  expectEveryKindToFit(EVERY_STORE_SETTING, 35);
});
