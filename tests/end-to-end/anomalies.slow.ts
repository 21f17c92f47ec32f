import { ANOMALIES, unexpectedVerdicts } from '../support/anomalies';

const SEEDS = 100;
const TIMEOUT_MS = 600_000;

test.each(ANOMALIES)(
  '$name fails on every seed with the fault and passes with the cure',
  (anomaly) => {
    expect(unexpectedVerdicts(anomaly, SEEDS)).toEqual([]);
  },
  TIMEOUT_MS,
);
