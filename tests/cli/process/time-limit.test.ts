import { TimeLimitError, withTimeLimit } from '../../../src/cli/process/time-limit';

const LIMIT_MS = 100;

/** Lets wall-clock time pass without using CPU, as if the process were suspended. */
function stopProcess(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

test('time spent suspended does not count toward the limit', () => {
  const work = () => {
    stopProcess(3 * LIMIT_MS);
    return 'done';
  };
  expect(withTimeLimit(work, LIMIT_MS)).toBe('done');
});

test('aborts an infinite loop, repeatedly', () => {
  const work = () => {
    for (;;);
  };
  for (let time = 0; time < 3; time++) {
    expect(() => withTimeLimit(work, LIMIT_MS)).toThrow(new TimeLimitError(LIMIT_MS));
  }
  expect(withTimeLimit(() => 'done', LIMIT_MS)).toBe('done');
});
