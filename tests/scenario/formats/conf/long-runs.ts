/** Files on which a regular expression that backtracks would take seconds. `make bench` times them. */
export const LONG_RUNS = [
  ['spaces within a value', `MAX_NNB: 1${' '.repeat(60_000)}0`],
  ['spaces before an invalid value', `MAX_NNB:${' '.repeat(2_000)}1\u20280`],
  ['spaces after a key', `MAX_NNB${' '.repeat(60_000)}10`],
  ['colons', ':'.repeat(60_000)],
  ['empty lines', `${'\r'.repeat(60_000)}x`],
] as const;
