/** Explanations that involve hinted handoff. */

import { type EventKind, runScenario, type Scenario } from '../../../src/index';
import { HintTracker } from '../../../src/explain/hints/hint-tracker';
import type { StoreEvent } from '../../../src/hash-table/messages/store-events';
import { ANOMALIES } from '../../support/anomalies';
import { explained, explainedCheck } from '../../support/explained-runs';
import { scenarioOf } from '../../support/yaml-files';
import { feed } from '../../support/feed-event';
import { clusterInTicks } from '../../support/cluster-in-ticks';

const write = { operation: 'create', key: 'k', value: 'old', coordinator: 1 } as const;

/** n1 writes while it is partitioned from the other nodes, and then n2 reads. */
function handedOff(graceTicks: number, steps: Scenario['faults'] = []): Scenario {
  return clusterInTicks({
    nodes: 3,
    durationTicks: 200,
    membership: { removeTicks: 1000 },
    faults: [
      { id: 'cut', at: 60, partition: [{ nodes: [1] }, { nodes: [2, 3] }], for: 40 },
      ...steps,
    ],
    store: {
      replicas: 3,
      readQuorum: 1,
      writeQuorum: 1,
      hints: { windowTicks: 1000, countTowardW: false },
      graceTicks,
    },
    workload: {
      announcements: [],
      operations: [
        { id: 'w', at: 50, ...write },
        { id: 'u', at: 65, ...write, operation: 'update', value: 'new' },
        { id: 'r', at: 85, ...write, operation: 'read', value: '', coordinator: 2 },
      ],
    },
    expect: [{ check: 'acknowledgedWritesSurvive' }],
  });
}

const plain = (lines: readonly string[]) => lines.join('\n').replace(/\n +(?=\S)/g, ' ');

/** Explains the nth event of a kind. */
function textOf(scenario: Scenario, kind: EventKind, which = 0): string {
  const { events } = runScenario(scenario, { seed: '1' });
  return plain(explained(scenario, '1', events.where({ kind })[which]!.id));
}

test('a stale read lists the hints that were delivered too late', () => {
  const [{ lines } = { lines: [] }] = explainedCheck(
    handedOff(1000),
    '1',
    'acknowledgedWritesSurvive',
  );
  const text = plain(lines);
  expect(text).toMatch(
    /Hinted handoff: n1 stored a hint for n3 at tick 7\d \(event \d+\) and delivered it at tick 1\d\d \(event \d+\), after the read\. n1 stored a hint for n2/,
  );
  expect(lines.find((line) => /^7\d .*~3 ~2/.test(line))).toBeDefined();
  expect(lines.at(-3)).toContain('~3 hint for n3');
});

test('a write reports whether its hints were delivered, expired, lost or still pending', () => {
  const written = (scenario: Scenario) => textOf(scenario, 'completed', 1);
  expect(written(handedOff(1000))).toMatch(
    /n1 stored a hint for n3 at tick 7\d .* and delivered it at tick 1\d\d \(event \d+\)\.\n/,
  );
  expect(written(handedOff(20))).toMatch(
    /hint for n2 at .* and discarded it undelivered at tick 95 \(/,
  );
  const wipe = { id: 'wipe', at: 90, crash: { nodes: [1] }, restartAfter: 20, wipe: true };
  expect(written(handedOff(1000, [wipe]))).toMatch(
    /hint for n2 at .* and restarted at tick 110 .* with a wiped or restored disk/,
  );
  const gone = { id: 'gone', at: 80, crash: { nodes: [2] } };
  const text = written(handedOff(1000, [gone]));
  expect(text).toMatch(/hint for n2 at .* and had not delivered it by the end of the run\.\n/);
});

test('a hint event names the write and the delivery attempts', () => {
  const kept = textOf(handedOff(1000), 'hinted');
  expect(kept).toMatch(/^At tick 7\d \(event \d+\), n1 stored "k" as a hint for n3\./);
  expect(kept).toContain('The hint carries the update of "k" (request 2) with value "new". n1');
  expect(kept).toMatch(/ n1 delivered it at tick 1\d\d \(event/);
  const delivered = textOf(handedOff(1000), 'hintDelivered');
  expect(delivered).toMatch(/\. n\d acknowledged the write\./);
  expect(delivered).toMatch(/n1 then sent (a copy|\d+ copies) to n\d: .*arrived/);
  const expired = textOf(handedOff(20), 'hintExpired');
  expect(expired).toMatch(
    /Hints expire with the tombstone grace period, 20 ticks after the write, and n3 had not acknowledged this one since it was stored at tick 7\d\./,
  );
  expect(expired).toMatch(/n1 never tried to deliver it: .* n3 had been up continuously/);
  expect(expired).toMatch(/~3 expired/);
});

describe('a sloppy quorum', () => {
  const sloppy = (side: 'fault' | 'cure') =>
    scenarioOf(ANOMALIES.find(({ name }) => name.startsWith('S10'))![side]);

  test('a fallback node is reported as holding a hint', () => {
    const [{ lines } = { lines: [] }] = explainedCheck(
      sloppy('fault'),
      '1',
      'acknowledgedWritesSurvive',
    );
    const text = plain(lines);
    expect(text).toMatch(
      /n4: received the request at ([\d.]+ s) and held a hint for n1 \(stored at \1\); its reply arrived/,
    );
    expect(text).toContain(
      'n1 had not been sent the write, which went to fallback node n4 instead.',
    );
    expect(text).not.toContain('did not process it');
  });

  test.each([
    ['fault', /The quorum of 2 was met by n4 \(as a hint\) and n3\./],
    [
      'cure',
      /It needed 2 acknowledgments but received 1\. .*; 2 stored a hint, which does not count toward the quorum/,
    ],
  ] as const)(
    'a write in the %s scenario says whether hints count toward the quorum',
    (side, reason) => {
      expect(textOf(sloppy(side), 'completed', 1)).toMatch(reason);
    },
  );
});

describe('HintTracker', () => {
  const version = { timestamp: 3, storageId: 1, counter: 1 };
  const newer = { ...version, timestamp: 4 };
  let id = 0;

  function trackerAfter(events: readonly StoreEvent[]): HintTracker {
    const kept = new HintTracker('k');
    id = 0;
    for (const data of events) {
      const numbers = { id: ++id, time: 10 * id, cause: 3, a: 0, b: 0, c: 0 };
      feed(kept, { ...numbers, node: 2, kind: data.kind, data });
    }
    return kept;
  }

  const hinted = { kind: 'hinted', key: 'k', home: 3, version } as const;
  const served: StoreEvent = {
    kind: 'served',
    client: 0,
    request: 7,
    operation: 'put',
    key: 'k',
    value: 'v',
    outcome: 'ok',
    reason: '',
    version,
  };

  test('a repeated hint is the same hint, and a newer one replaces it', () => {
    const { all } = trackerAfter([hinted, hinted, { ...hinted, version: newer }]);
    expect(all.map(({ id, end }) => [id, end?.how, end?.time])).toEqual([
      [1, 'replaced', 30],
      [3, undefined, undefined],
    ]);
  });

  test('a hint belongs to the write with its version, or to any write if that is unknown', () => {
    const kept = trackerAfter([served, hinted, { ...hinted, home: 4, version: newer }]);
    const [known, open] = kept.all;
    expect(kept.mayBelongTo(known!, { client: 0, request: 7 })).toBe(true);
    expect(kept.mayBelongTo(known!, { client: 0, request: 8 })).toBe(false);
    expect(kept.mayBelongTo(open!, { client: 0, request: 8 })).toBe(true);
  });

  test('a hint is held from when it is stored until it is delivered', () => {
    const kept = trackerAfter([hinted, served, { kind: 'hintDelivered', key: 'k', home: 3 }]);
    expect([1, 2, 3].map((event) => kept.heldAt('n2', event)?.home)).toEqual([
      undefined,
      'n3',
      undefined,
    ]);
  });
});
