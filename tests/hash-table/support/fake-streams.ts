/** Fake streaming sessions that complete when the test tells them to. */

import type { TokenRange } from '../../../src/hash-table/ring/placement/token-range';
import type { StreamSession, StreamSessions } from '../../../src/hash-table/streaming/sessions';

type SessionRequest = Parameters<StreamSessions['begin']>[0];

interface OpenSession extends SessionRequest {
  readonly arcs: readonly TokenRange[];
  readonly stream: StreamSession;
}

export class FakeStreams {
  /** The sessions in progress, oldest first. */
  open: OpenSession[] = [];
  /** The stand-in for `StreamSessions`. */
  readonly streams = {
    begin: (asked: SessionRequest, arcs: readonly TokenRange[]) => {
      const stream = { ...asked, arcs } as unknown as StreamSession;
      this.open.push({ ...asked, arcs, stream });
      return stream;
    },
    cancel: (streams: readonly StreamSession[]) => {
      this.open = this.open.filter(({ stream }) => !streams.includes(stream));
    },
  } as unknown as StreamSessions;

  /** The distinct source nodes of the open sessions, in ascending order. */
  get sources(): number[] {
    return [...new Set(this.open.map(({ source }) => source))].sort((a, b) => a - b);
  }

  /** Completes every session from a source. */
  complete(source: number, whole = true): void {
    for (const begun of this.open.filter((each) => each.source === source)) {
      if (!this.open.includes(begun)) continue;
      this.open.splice(this.open.indexOf(begun), 1);
      begun.onDone(whole);
    }
  }
}
