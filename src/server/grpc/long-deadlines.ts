/**
 * grpc-js truncates a call's timeout to a signed 32-bit number of milliseconds, so a deadline more
 * than 24 days away can expire at once. It does so before any interceptor runs.
 */

import type { Http2Server } from 'node:http2';
import type { Server } from '@grpc/grpc-js';

const TIMER_MS_MAX = 2 ** 31 - 1;
/** A timeout has at most eight digits, so the smaller units cannot exceed the limit. */
const UNIT_MS: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1000 };

/** Treats such deadlines as none. Call it after creating each connection injector. */
export function ignoreLongDeadlines(server: Server): void {
  // The library has no public access to its HTTP/2 servers.
  const { http2Servers } = server as unknown as { http2Servers: Map<Http2Server, unknown> };
  [...http2Servers.keys()].at(-1)!.prependListener('stream', (_, headers) => {
    const timeout = String(headers['grpc-timeout']);
    const ms = Number(timeout.slice(0, -1)) * (UNIT_MS[timeout.slice(-1)] ?? 0);
    if (ms > TIMER_MS_MAX) delete headers['grpc-timeout'];
  });
}
