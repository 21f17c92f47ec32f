/** Property tests of determinism and replay over random fault plans. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { EventLogWriter } from '../../src/history/event-log';
import { readSavedRun } from '../../src/history/saved-run';
import { replayScenario } from '../../src/history/replay-scenario';
import { type EventLevel } from '../../src/history/history';
import { ENVIRONMENT, ROOT } from '../support/cli-program';
import {
  type Fate,
  fatesOf,
  savedRun,
  randomScenario,
  runWith,
  seeds,
} from '../support/random-plans';

const LEVELS: readonly EventLevel[] = ['outcomes', 'protocol', 'messages'];

/** A script that prints each scenario's fingerprint using the built package. */
const ELSEWHERE = `
const { runScenario } = require(process.argv[1]);
let text = '';
process.stdin.on('data', (chunk) => (text += chunk));
process.stdin.on('end', () => {
  for (const { scenario, seed } of JSON.parse(text)) console.log(runScenario(scenario, { seed, strict: false }).fingerprint);
});`;

/** Whether a step ID refers to this fault or to its heal step. */
function isOf({ id }: { readonly id: string }, step: string): boolean {
  return step === id || step === `${id} heal`;
}

export function testRandomPlans(numRuns: number): void {
  test(`${numRuns} random plans have the same fingerprint in another process, at any log level`, async () => {
    const stories = await fc.sample(fc.record({ scenario: randomScenario, seed: seeds }), {
      numRuns,
      seed: 4,
    });
    const here = stories.map(({ scenario, seed }, i) => {
      const level = LEVELS[i % 3]!;
      const lines = new EventLogWriter(
        { scenario: 'random', seed, level },
        (i % 7) * 50,
        () => undefined,
      );
      return runWith(scenario, seed, [lines]).fingerprint;
    });
    const { stdout, stderr } = spawnSync(
      process.execPath,
      ['-e', ELSEWHERE, join(ROOT, 'dist', 'index.js')],
      { input: JSON.stringify(stories), encoding: 'utf8', env: ENVIRONMENT, maxBuffer: 1 << 28 },
    );
    expect(stderr).toBe('');
    expect(stdout.trim().split('\n')).toEqual(here);
    expect(new Set(here).size).toBeGreaterThan(numRuns * 0.9);
  }, 600_000);

  test(`${numRuns} random plans replay after being saved and read back`, async () => {
    await fc.assert(
      fc.property(randomScenario, seeds, (scenario, seed) => {
        const kept = savedRun(scenario, seed);
        const back = readSavedRun('run.json', JSON.stringify(kept));
        expect(back).toEqual(kept);
        const again = runWith(replayScenario(back), seed, []);
        expect(again.fingerprint).toBe(kept.fingerprint);
        expect(again.checkPoints).toEqual(kept.checkPoints);
      }),
      { numRuns },
    );
  }, 600_000);

  test(`${numRuns} random plans: removing a step does not change other random outcomes`, async () => {
    let compared = 0;
    await fc.assert(
      fc.property(randomScenario, seeds, fc.nat(), (scenario, seed, pick) => {
        const kept = savedRun(scenario, seed);
        const { faults } = kept.plan;
        const removed = faults[pick % Math.max(1, faults.length)];
        if (removed === undefined) return;
        const rest = faults.filter(
          (fault) => fault !== removed && !('heal' in fault && fault.heal === removed.id),
        );
        const before = fatesOf(replayScenario(kept), seed);
        const plan = { ...kept.plan, faults: rest };
        const after = fatesOf(replayScenario({ ...kept, plan }), seed);
        // A step that changes links legitimately affects all later messages.
        const isOfLinks =
          'link' in removed || 'partition' in removed || 'heal' in removed || 'lose' in removed;
        // Pauses and held links delay delivery, so latencies are not comparable.
        const isOnTime = faults.every((fault) => !('link' in fault || 'pause' in fault));
        // Messages are matched by link, tick and send order. Two messages are different if
        // different steps fired before them in that tick.
        const byOthers = ({ changedBy }: Fate) => changedBy.filter((step) => !isOf(removed, step));
        const others: string[] = [];
        for (const [message, fate] of before) {
          const other = after.get(message);
          const time = Number(message.split(' ')[2]);
          if (other === undefined || (isOfLinks && time >= removed.at)) continue;
          if (byOthers(other).join() !== byOthers(fate).join()) continue;
          compared++;
          if (other.lost !== fate.lost) others.push(message);
          if (fate.ticks === 0 || other.ticks === 0 || !isOnTime) continue;
          if (other.ticks !== fate.ticks) others.push(`${message}: ${other.ticks} ticks`);
        }
        expect(others).toEqual([]);
      }),
      { numRuns },
    );
    expect(compared).toBeGreaterThan(100 * numRuns);
  }, 600_000);
}
