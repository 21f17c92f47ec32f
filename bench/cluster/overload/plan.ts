/** The load that real and simulated clusters get, and how their replies are counted. */

import { formatNumber, IS_QUICK, median } from '../../report';

export const CONNECTIONS = 30;
export const KEYS = 1_000;
/** Capacity is the throughput with this many requests in flight. */
export const IN_FLIGHT = 120;
/** A later reply does not count as a success. */
export const DEADLINE_MS = 5_000;
export const PERIOD_MS = IS_QUICK ? 500 : 5_000;
/** The usual request rate, as a share of the capacity. */
export const USUAL_LOAD = 0.6;

export interface Period {
  readonly name: string;
  /** Divides the nodes' CPU time. */
  readonly slow?: number;
  /** Multiplies the request rate. */
  readonly surge?: number;
}

const RECOVERY = [{ name: '0–5 s later' }, { name: '5–10 s later' }, { name: '10–15 s later' }];

export const PERIODS: readonly Period[] = [
  { name: 'Usual load' },
  { name: 'A quarter of the CPU time, 0–5 s', slow: 4 },
  { name: 'A quarter of the CPU time, 5–10 s', slow: 4 },
  ...RECOVERY,
  { name: 'Three times the rate, 0–5 s', surge: 3 },
  { name: 'Three times the rate, 5–10 s', surge: 3 },
  ...RECOVERY,
];

/** The successful requests of one cluster, by the period in which their replies arrived. */
export class Successes {
  private readonly latencies = PERIODS.map(() => new Array<number>());

  /** @param rate the usual number of requests per second */
  constructor(readonly rate: number) {}

  /** Both times are in milliseconds since the first period began. */
  add(sentAt: number, answeredAt: number): void {
    if (answeredAt - sentAt <= DEADLINE_MS)
      this.latencies[Math.floor(answeredAt / PERIOD_MS)]?.push(answeredAt - sentAt);
  }

  describe(period: number): string {
    const latencies = this.latencies[period]!;
    if (latencies.length === 0) return '0%';
    const share = latencies.length / ((this.rate * PERIOD_MS) / 1000);
    return `${formatNumber(100 * share)}%, ${formatNumber(median(latencies))} ms`;
  }
}
