import { PROTOCOL_NAMES, failedCases } from '../support/conformance-runs';

const SEEDS = 200;
const TIMEOUT_MS = 900_000;

test.each(PROTOCOL_NAMES)(
  '%s passes every case with every seed',
  (protocol) => {
    expect(failedCases(protocol, SEEDS)).toEqual([]);
  },
  TIMEOUT_MS,
);
