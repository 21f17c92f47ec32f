import { acknowledgedWritesSurvive } from '../../../src/analysis/checks/store/stale-reads';
import { StaleReadDetector } from '../../../src/analysis/trackers/stale-read-detector';
import type { Outcome } from '../../../src/hash-table/messages/store-events';
import { ClientHistoryBuilder } from '../support/client-histories';

type Trace = ClientHistoryBuilder<StaleReadDetector>;

function story(): Trace {
  return new ClientHistoryBuilder(new StaleReadDetector());
}

/** Lists the stale reads as `key=value`, with `-` for no value. */
function stale({ sink }: Trace): string[] {
  return sink.staleReads.map(({ value, key }) => `${key}=${value ?? '-'}`);
}

describe('a read may return', () => {
  test.each<[string, (trace: Trace) => Trace]>([
    ['no value if nothing was written', (trace) => trace.reads(1, 2, 'k', undefined)],
    ['the latest value', (trace) => trace.writes(1, 2, 'k', 'a').reads(3, 4, 'k', 'a')],
    [
      'either of two concurrently written values, in any order',
      (trace) => {
        const a = trace.at(1).begins('update', 'k', 'a');
        trace.writes(2, 4, 'k', 'b').at(5).ends(a);
        return trace.reads(6, 7, 'k', 'a').reads(8, 9, 'k', 'b').reads(10, 11, 'k', 'a');
      },
    ],
    [
      'the old or the new value while a write is in flight',
      (trace) => {
        trace.writes(1, 2, 'k', 'a').at(3).begins('update', 'k', 'b');
        return trace.reads(4, 5, 'k', 'a').reads(6, 7, 'k', 'b').reads(8, 9, 'k', 'a');
      },
    ],
    [
      'the old value if a write completed during the read',
      (trace) => {
        trace.writes(1, 2, 'k', 'a');
        const read = trace.at(3).begins('read', 'k');
        return trace.writes(4, 5, 'k', 'b').at(6).ends(read, 'ok', 'a');
      },
    ],
    [
      'the value of a write that began during the read',
      (trace) => {
        const read = trace.writes(1, 2, 'k', 'a').at(3).begins('read', 'k');
        return trace.writes(4, 5, 'k', 'b').at(6).ends(read, 'ok', 'b');
      },
    ],
    [
      'the value of a write with an unknown outcome, at any later time',
      (trace) =>
        trace
          .writes(1, 2, 'k', 'a', 'unknown')
          .writes(3, 4, 'k', 'b')
          .writes(5, 6, 'k', 'c')
          .reads(7, 8, 'k', 'c')
          .reads(9, 10, 'k', 'a'),
    ],
    [
      'no value or the old value after a delete with an unknown outcome',
      (trace) =>
        trace
          .writes(1, 2, 'k', 'a')
          .deletes(3, 4, 'k', 'unknown')
          .reads(5, 6, 'k', undefined)
          .reads(7, 8, 'k', 'a'),
    ],
    [
      'no value after a delete, and the new value after a later write',
      (trace) =>
        trace
          .writes(1, 2, 'k', 'a')
          .deletes(3, 4, 'k')
          .reads(5, 6, 'k', undefined)
          .writes(7, 8, 'k', 'b')
          .reads(9, 10, 'k', 'b'),
    ],
    [
      'a value that was written again',
      (trace) =>
        trace
          .writes(1, 2, 'k', 'a')
          .writes(3, 4, 'k', 'b')
          .writes(5, 6, 'k', 'a')
          .reads(7, 8, 'k', 'a'),
    ],
    [
      'the old value after a failed write',
      (trace) => trace.writes(1, 2, 'k', 'a').writes(3, 4, 'k', 'b', 'fail').reads(5, 6, 'k', 'a'),
    ],
    [
      'anything if its own outcome is unknown',
      (trace) => {
        const read = trace.writes(1, 2, 'k', 'a').at(3).begins('read', 'k');
        return trace.at(4).ends(read, 'unknown', 'never written');
      },
    ],
    [
      "its key's value after a write to another key",
      (trace) => trace.writes(1, 2, 'k', 'a').writes(3, 4, 'l', 'b').reads(5, 6, 'k', 'a'),
    ],
  ])('%s', (_name, tell) => {
    const trace = tell(story());
    expect(stale(trace)).toEqual([]);
    expect(trace.sink.staleCounts).toEqual({ byWrite: 0, byDelete: 0 });
  });
});

describe('a read must not return', () => {
  test.each<[string, (trace: Trace) => Trace, string, boolean]>([
    [
      'a value superseded before the read began',
      (trace) => trace.writes(1, 2, 'k', 'a').writes(3, 4, 'k', 'b').reads(5, 6, 'k', 'a'),
      'k=a',
      false,
    ],
    [
      'no value after an acknowledged write',
      (trace) => trace.writes(1, 2, 'k', 'a').reads(3, 4, 'k', undefined),
      'k=-',
      false,
    ],
    [
      'a value that was deleted',
      (trace) => trace.writes(1, 2, 'k', 'a').deletes(3, 4, 'k').reads(5, 6, 'k', 'a'),
      'k=a',
      true,
    ],
    [
      'no value after a deleted key was written again',
      (trace) =>
        trace
          .writes(1, 2, 'k', 'a')
          .deletes(3, 4, 'k')
          .writes(5, 6, 'k', 'b')
          .reads(7, 8, 'k', undefined),
      'k=-',
      false,
    ],
    [
      'a value that was never written',
      (trace) => trace.writes(1, 2, 'k', 'a').reads(3, 4, 'k', 'z'),
      'k=z',
      false,
    ],
    [
      'the value of another key',
      (trace) => trace.writes(1, 2, 'k', 'a').writes(1, 2, 'l', 'b').reads(3, 4, 'l', 'a'),
      'l=a',
      false,
    ],
    [
      'a value before its write began',
      (trace) => trace.reads(1, 2, 'k', 'a').writes(3, 4, 'k', 'a'),
      'k=a',
      false,
    ],
    [
      'the value of a failed write',
      (trace) => trace.writes(1, 2, 'k', 'a').writes(3, 4, 'k', 'b', 'fail').reads(5, 6, 'k', 'b'),
      'k=b',
      false,
    ],
    [
      'one of two concurrent values after a third write',
      (trace) => {
        const a = trace.at(1).begins('update', 'k', 'a');
        trace.writes(2, 3, 'k', 'b').at(4).ends(a);
        return trace.writes(5, 6, 'k', 'c').reads(7, 8, 'k', 'a');
      },
      'k=a',
      false,
    ],
  ])('%s', (_name, tell, found, byDelete) => {
    const trace = tell(story());
    expect(stale(trace)).toEqual([found]);
    expect(trace.sink.staleReads[0]).toMatchObject({ byDelete });
  });

  test('a superseded value; the report cites the read and the superseding write', () => {
    const trace = story().writes(1, 2, 'k', 'a').writes(3, 4, 'k', 'b');
    const acknowledged = trace.id;
    trace.reads(5, 6, 'k', 'a');
    expect(trace.sink.staleReads).toEqual([
      {
        event: trace.id,
        time: 6,
        key: 'k',
        value: 'a',
        supersededBy: acknowledged,
        byDelete: false,
      },
    ]);
  });

  test('a fabricated value; the report cites no superseding write', () => {
    const trace = story().writes(1, 2, 'k', 'a').reads(3, 4, 'k', 'z');
    expect(trace.sink.staleReads).toMatchObject([{ value: 'z', supersededBy: 0, byDelete: false }]);
  });

  test('a value superseded by the second of two writes that overlap a longer one', () => {
    const trace = story();
    const a = trace.at(1).begins('update', 'k', 'a');
    trace.writes(2, 3, 'k', 'b').writes(5, 6, 'k', 'c').at(7).ends(a);
    // Either a or c may be the latest, but b completed before c began.
    trace.reads(8, 9, 'k', 'a').reads(8, 9, 'k', 'c').reads(8, 9, 'k', 'b');
    expect(stale(trace)).toEqual(['k=b']);
  });
});

describe('operation outcomes', () => {
  test("a client operation uses the client's outcome, not a coordinator's", () => {
    const trace = story();
    const write = trace.at(1).begins('update', 'k', 'a');
    const attempt = { ...write, kind: 'completed', outcome: 'ok' };
    trace
      .does('invoked', 2, write)
      .at(2)
      .does('completed', 2, attempt)
      .at(3)
      .ends(write, 'unknown');
    trace.reads(4, 5, 'k', undefined).reads(6, 7, 'k', 'a');
    expect(stale(trace)).toEqual([]);
  });

  test("a scripted operation uses its coordinator's outcome", () => {
    const trace = story();
    const a = trace.at(1).begins('create', 'k', 'a', 0);
    const b = trace.at(2).ends(a).at(3).begins('update', 'k', 'b', 0);
    const read = trace.at(4).ends(b).at(5).begins('read', 'k', '', 0);
    trace.at(6).ends(read, 'ok', 'a');
    expect(stale(trace)).toEqual(['k=a']);
  });

  test('a response without a request is ignored', () => {
    const trace = story().at(3);
    trace.ends({ client: 1, request: 9, operation: 'read', key: 'k', value: '' }, 'ok', 'x');
    expect(stale(trace)).toEqual([]);
  });
});

describe('a write that a read has returned', () => {
  /** Writes `a` with an unknown outcome, reads it, and then writes `b`. */
  const overwritten = (trace = story()) =>
    trace.writes(1, 2, 'k', 'a', 'unknown').reads(3, 4, 'k', 'a').writes(5, 6, 'k', 'b');

  test('is superseded by a later write', () => {
    const trace = overwritten();
    const supersededBy = trace.id;
    expect(trace.reads(7, 8, 'k', 'a').sink.staleReads).toMatchObject([{ supersededBy }]);
  });

  test('may take effect again if a second attempt reaches a coordinator', () => {
    const attempt = { client: 1, request: 1, operation: 'update', key: 'k', value: 'a' };
    const trace = overwritten().does('invoked', 1, attempt).reads(7, 8, 'k', 'a');
    expect(stale(trace)).toEqual(['k=a']);
    expect(stale(trace.does('invoked', 2, attempt).reads(9, 10, 'k', 'a'))).toEqual(['k=a']);
  });

  test.each([
    ['simulated', false, ['k=a']],
    ['simulated', true, []],
    ['real', false, []],
    [undefined, true, ['k=a']],
  ] as const)('may win by a wrong timestamp: %s clocks, fault %s', (clocks, hasFault, found) => {
    const trace = new ClientHistoryBuilder(new StaleReadDetector(Infinity, clocks));
    if (hasFault) trace.does('changed', 2, { fault: 'clock' });
    expect(stale(overwritten(trace).reads(7, 8, 'k', 'a'))).toEqual(found);
  });

  test('is not a delete, if the value may have expired instead', () => {
    const trace = story();
    trace
      .at(2)
      .ends(trace.at(1).puts('k', 'a', 5))
      .deletes(3, 4, 'k', 'unknown');
    trace.reads(10, 11, 'k', undefined).writes(12, 13, 'k', 'b');
    expect(stale(trace.reads(14, 15, 'k', undefined))).toEqual([]);
  });
});

describe('memory', () => {
  /** Returns the number of values retained for a key. */
  function remembered({ sink }: Trace, key: string): number {
    const { keys } = sink as unknown as {
      keys: ReadonlyMap<string, { readonly writes: readonly unknown[] }>;
    };
    return keys.get(key)!.writes.length;
  }

  test('retains only the values that a read may still return', () => {
    const trace = story();
    for (let i = 0; i < 5000; i++) {
      trace.writes(10 * i, 10 * i + 2, 'k', `v${i}`);
      if (i % 7 === 0) trace.writes(10 * i + 3, 10 * i + 4, 'k', `f${i}`, 'fail');
      if (i % 10 === 0) trace.deletes(10 * i + 5, 10 * i + 6, 'k');
      trace.reads(10 * i + 7, 10 * i + 8, 'k', i % 10 === 0 ? undefined : `v${i}`);
    }
    expect(remembered(trace, 'k')).toBeLessThanOrEqual(4);
    expect(stale(trace)).toEqual([]);
  });

  test('retains old values while a long read is in flight', () => {
    const trace = story().writes(1, 2, 'k', 'old');
    const read = trace.at(3).begins('read', 'k');
    for (let i = 1; i < 100; i++) trace.writes(10 * i, 10 * i + 2, 'k', `v${i}`);
    expect(remembered(trace, 'k')).toBeGreaterThan(90);
    trace.at(2000).ends(read, 'ok', 'old');
    expect(stale(trace)).toEqual([]);
    trace.writes(2001, 2002, 'k', 'new');
    expect(remembered(trace, 'k')).toBe(1);
    expect(stale(trace.reads(2003, 2004, 'k', 'old'))).toEqual(['k=old']);
  });

  test('stays bounded if a coordinator crash leaves a scripted operation unfinished', () => {
    for (const operation of ['read', 'update'] as const) {
      const trace = story();
      trace.at(0).begins(operation, 'k', 'x', 0);
      trace.at(1).does('crashed', 1);
      for (let i = 1; i < 3000; i++) trace.writes(10 * i, 10 * i + 2, 'k', `v${i}`);
      expect(remembered(trace, 'k')).toBeLessThan(10);
      const isUnknown = operation === 'update';
      expect(stale(trace.reads(40_000, 40_001, 'k', 'x'))).toEqual(isUnknown ? [] : ['k=x']);
    }
  });

  test('keeps the first 1,000 stale reads of each kind and counts all of them', () => {
    const trace = story().writes(1, 2, 'k', 'a').writes(3, 4, 'k', 'b');
    for (let i = 0; i < 1200; i++) trace.reads(5, 6, 'k', 'a');
    trace.deletes(7, 8, 'k').reads(9, 10, 'k', 'b');
    expect(trace.sink.staleCounts).toEqual({ byWrite: 1200, byDelete: 1 });
    expect(acknowledgedWritesSurvive(trace.sink).reason).toMatch(/; and 1199 more$/);
    // 1,000 missed a write, and one missed a delete.
    expect(trace.sink.staleReads).toHaveLength(1001);
    expect(trace.sink.staleReads.at(-1)).toMatchObject({ value: 'b', byDelete: true });
  });
});

describe('a put', () => {
  test('supersedes earlier values unless it fails', () => {
    const trace = story().writes(1, 2, 'k', 'a');
    const put = trace.at(3).begins('put', 'k', 'b');
    trace.at(4).ends(put).reads(5, 6, 'k', 'b').reads(7, 8, 'k', 'a');
    expect(stale(trace)).toEqual(['k=a']);
    const refused = trace.at(9).begins('put', 'k', 'c');
    trace.at(10).ends(refused, 'fail').reads(11, 12, 'k', 'b');
    expect(stale(trace)).toEqual(['k=a']);
    trace.reads(13, 14, 'k', 'c');
    expect(stale(trace)).toEqual(['k=a', 'k=c']);
  });

  test('with an unknown outcome may take effect at any later time', () => {
    const trace = story().writes(1, 2, 'k', 'a');
    const put = trace.at(3).begins('put', 'k', 'b');
    trace.at(4).ends(put, 'unknown').reads(5, 6, 'k', 'a').reads(7, 8, 'k', 'b');
    expect(stale(trace)).toEqual([]);
  });
});

describe('a value with a TTL', () => {
  /** Writes `a` between ticks 1 and 2 with a TTL of 30 ticks. */
  const put = (outcome: Outcome = 'ok') => {
    const trace = story();
    return trace.at(2).ends(trace.at(1).puts('k', 'a', 30), outcome);
  };

  test.each<[number, readonly string[]]>([
    // The value may be missing from tick 31 on.
    [30, ['k=-']],
    [31, []],
    [90, []],
  ])('may be missing only after it expires: a read that ends at tick %i', (end, found) => {
    expect(stale(put().reads(20, end, 'k', undefined))).toEqual(found);
  });

  test('does not excuse a missing value once overwritten without a TTL', () => {
    const trace = put().writes(5, 6, 'k', 'b').reads(80, 90, 'k', undefined);
    expect(stale(trace)).toEqual(['k=-']);
  });

  test('may win over a concurrent write and then expire', () => {
    const trace = story();
    const a = trace.at(1).puts('k', 'a', 30);
    trace.writes(2, 3, 'k', 'b').at(4).ends(a);
    expect(stale(trace.reads(20, 30, 'k', undefined).reads(80, 90, 'k', undefined))).toEqual([
      'k=-',
    ]);
  });

  test('and an unknown outcome does not excuse a missing value after later writes', () => {
    const trace = put('unknown').writes(3, 4, 'k', 'b').writes(5, 6, 'k', 'c');
    expect(stale(trace.reads(20, 30, 'k', undefined))).toEqual(['k=-']);
    expect(stale(trace.reads(80, 90, 'k', undefined))).toEqual(['k=-']);
  });

  test('does not restore the previous value when it expires', () => {
    const trace = story().writes(1, 2, 'k', 'old');
    trace.at(4).ends(trace.at(3).puts('k', 'a', 30));
    expect(stale(trace.reads(80, 90, 'k', 'old'))).toEqual(['k=old']);
  });

  test('makes a read of no value undecided after a clock fault, and after no other fault', () => {
    const trace = put()
      .does('changed', 0, { text: 'heal cut' })
      .does('changed', 2, { fault: 'disk', slowTicks: 5 })
      .does('changed', 2, { fault: 'backup' })
      .reads(3, 4, 'k', undefined);
    expect([stale(trace), trace.sink.undecidedByClockFaults]).toEqual([['k=-'], 0]);
    trace.does('changed', 2, { fault: 'clock' }).reads(5, 6, 'k', undefined);
    expect([stale(trace), trace.sink.undecidedByClockFaults]).toEqual([['k=-'], 1]);
    trace.writes(7, 8, 'k', 'b').reads(9, 10, 'k', undefined);
    expect([stale(trace), trace.sink.undecidedByClockFaults]).toEqual([['k=-', 'k=-'], 1]);
  });
});

test.each([
  ['simulated', 1],
  ['real', 0],
] as const)('events of one tick are ordered only in a simulation: %s clocks', (clocks, stale) => {
  const trace = new ClientHistoryBuilder(new StaleReadDetector(Infinity, clocks));
  trace.writes(1, 3, 'k', 'a').writes(3, 5, 'k', 'b').reads(6, 7, 'k', 'a');
  expect(trace.sink.staleReads).toHaveLength(stale);
});

test('an overwritten TTL does not explain the loss of the same value', () => {
  const trace = new ClientHistoryBuilder(new StaleReadDetector());
  trace
    .ends(trace.puts('k', 'a', 5))
    .writes(1, 2, 'k', 'a')
    .reads(8, 9, 'k', undefined);
  expect(trace.sink.staleReads).toHaveLength(1);
});
