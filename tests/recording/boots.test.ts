import { arrangeBoots } from '../../src/recording/merge/boots';
import type { Recording } from '../../src/recording/recording';

/** A boot whose steps are 10 ms apart. Each step finds the wall clock ahead by the given time. */
function boot(originMs: number, aheadMs: readonly number[]): Recording {
  const steps = aheadMs.map((ahead, i) => ({
    micros: 10_000 * i,
    wall: originMs + 10 * i + ahead,
  }));
  const recording = {
    file: { directory: 'recordings' },
    header: { options: { id: 'node1' }, clockOriginMicros: originMs * 1000 },
    steps: () => ({ next: () => steps.shift() }),
    readIdentity: () => undefined,
  };
  return recording as unknown as Recording;
}

test.each([
  ['share a clock although the process was paused in its first step', [540, 500, 500], true],
  ['do not share a clock after a restart of the machine', [9500, 9500, 9500], false],
])('two boots %s', (_, aheadMs, isShared) => {
  const [first, second] = arrangeBoots([boot(0, [500, 500, 500]), boot(4000, aheadMs)])[0]!;
  expect(second!.clock === first!.clock).toBe(isShared);
});
