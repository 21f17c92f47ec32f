import { ResultAccumulator } from '../../src/search/results/results';

/** Makes `--max-time` of the next search in this process expire when its first seed has ended. */
export function expireAfterFirstSeed(): void {
  const timeout = new AbortController();
  jest.spyOn(AbortSignal, 'timeout').mockReturnValueOnce(timeout.signal);
  const add = jest.spyOn(ResultAccumulator.prototype, 'add');
  add.mockImplementation(function (this: ResultAccumulator, ...args) {
    add.mockRestore();
    this.add(...args);
    timeout.abort();
  });
}
