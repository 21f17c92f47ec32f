/** Recomputes every membership measure from the event log, with no regard for speed or memory. */

import '../../../src/jest';
import { cluster, runScenario, type SimulationEvent } from '../../../src/index';
import { RUN_METRICS } from '../../../src/analysis/measures/run-metrics';

type Log = readonly SimulationEvent[];

const SECONDS = 90;
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'];
const isLifecycle = ({ kind }: SimulationEvent) => ['started', 'crashed', 'stopped'].includes(kind);
const memberOf = (event: SimulationEvent) => ('member' in event ? event.member : undefined);

function lastLifecycle(log: Log, node: string, before: number) {
  return log.findLast((each) => each.id < before && each.node === node && isLifecycle(each));
}

function upBefore(log: Log, id: number): string[] {
  return NODES.filter((node) => lastLifecycle(log, node, id)?.kind === 'started');
}

/** What a node has recorded about a member since it last started. A full view lacks the late n7. */
function opinions(log: Log, node: string, member: string, before: number): Log {
  const since = lastLifecycle(log, node, before)!.id;
  return log.filter(
    (each) =>
      each.node === node &&
      each.id > since &&
      each.id < before &&
      (memberOf(each) === member || (each.kind === 'knewAll' && member !== 'n7')),
  );
}

function detection(log: Log, crash: SimulationEvent, kinds: readonly string[]) {
  const victim = crash.node!;
  const next = (node: string) =>
    log.find((each) => each.id > crash.id && each.node === node && isLifecycle(each))?.id ??
    Infinity;
  const isDetection = (event?: SimulationEvent) => kinds.includes(event?.kind ?? '');
  const reported: number[] = [];
  const needed: number[] = [];
  let by = 0;
  let missing = 0;
  let already = 0;
  for (const node of upBefore(log, crash.id + 1)) {
    const said = opinions(log, node, victim, Math.min(next(node), next(victim)));
    const at = said.findIndex((each) => each.id > crash.id && isDetection(each));
    if (at >= 0) {
      by++;
      reported.push(said[at]!.time - crash.time);
      if (!isDetection(said[at - 1])) needed.push(said[at]!.time - crash.time);
    } else if (said.length > 0 && next(node) >= next(victim)) {
      if (isDetection(said.at(-1))) {
        by = by + 1;
        already = already + 1;
      } else missing++;
    }
  }
  const first = reported.length === 0 ? undefined : Math.min(...reported);
  if (missing > 0 || by === 0) return { already, times: { by, missing, first, all: undefined } };
  const all = Math.max(0, ...needed);
  return { already, times: { by, missing, first: needed.length === 0 ? 0 : first, all } };
}

function falseAlarms(log: Log, kind: string): number {
  return log.filter((event) => {
    if (event.kind !== kind) return false;
    const start = lastLifecycle(log, memberOf(event)!, event.id);
    if (start?.kind !== 'started') return false;
    return opinions(log, event.node!, start.node, event.id).some(({ kind: said, id }) =>
      said === 'knewAll'
        ? start.boot === 1
        : (said === 'joined' || said === 'returned') && id > start.id,
    );
  }).length;
}

/** Integrates a function of the number of running nodes over the run, in seconds. */
function integrate(log: Log, of: (up: number) => number): number {
  const changes = log.filter(isLifecycle);
  const spans = changes.map(
    ({ id, time }, i) =>
      of(upBefore(log, id + 1).length) * ((changes[i + 1]?.time ?? 1000 * SECONDS) - time),
  );
  return spans.reduce((sum, span) => sum + span) / 1000;
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => (a === b ? 0 : a - b));
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
}

test.each([
  { membership: { protocol: 'heartbeat', fail: '3s', remove: '6s' } },
  { membership: { protocol: 'swim' } },
  { membership: { protocol: 'swim' }, start: 'converged' },
  { membership: { protocol: 'lifeguard', suspicionMaxTimeoutMult: 1 } },
  { membership: { protocol: 'phi', threshold: 1.5, remove: '3s' } },
] as const)('the measures agree with the event log: %j', (settings) => {
  const scenario = cluster({
    ...settings,
    nodes: 7,
    later: ['n7'],
    duration: `${SECONDS}s`,
    network: { loss: '25%' },
    faults: [
      {
        at: '10s',
        partition: {
          groups: [
            ['n1', 'n2'],
            ['n3', 'n4', 'n5', 'n6', 'n7'],
          ],
          for: '25s',
        },
      },
      { at: '20s', start: 'n7' },
      { at: '12s..30s', crash: { nodes: ['n4'], restartAfter: '1s..20s' } },
      { at: '25s..45s', crash: 'n5' },
      { at: '30s..50s', crash: { nodes: ['n2'], restartAfter: '1s..5s' } },
      { at: '55s..60s', crash: 'n4' },
      { at: '62s', leave: 'n6' },
      { at: '89800ms', crash: 'n3' },
    ],
  });
  let alreadyRemoved = 0;
  for (const seed of ['1', '2', '3', '4']) {
    const run = runScenario(scenario, { seed, events: 'messages' });
    const { measures } = run;
    const sent = run.events.where({ kind: 'sent' });
    const log = [...run.events].filter(
      (each) => isLifecycle(each) || memberOf(each) !== undefined || each.kind === 'knewAll',
    );
    const failures = run.events.where({ kind: 'crashed' }).map((crash) => {
      const removal = detection(log, crash, ['removed', 'left']);
      alreadyRemoved += removal.already;
      return {
        node: Number(crash.node.slice(1)),
        at: crash.time,
        observers: upBefore(log, crash.id + 1).length,
        returnedAt: log.find((each) => each.id > crash.id && each.node === crash.node)?.time,
        ...(crash.node === 'n3' && removal.times.missing > 0 && { isUnfinished: true }),
        suspected: detection(log, crash, ['suspected', 'removed', 'left']).times,
        removed: removal.times,
      };
    });
    expect(measures.failures).toEqual(failures);

    const overCrashes = (of: (failure: (typeof failures)[number]) => number | undefined) =>
      median(
        failures.flatMap(
          (each) =>
            of(each) ?? (each.returnedAt === undefined && !each.isUnfinished ? Infinity : []),
        ),
      );
    const suspicions = falseAlarms(log, 'suspected');
    const removals = falseAlarms(log, 'removed');
    const pairHours = integrate(log, (up) => up * (up - 1)) / 3600;
    const nodeSeconds = integrate(log, (up) => up);
    const metrics = Object.fromEntries(RUN_METRICS.map(({ name, of }) => [name, of(measures)]));
    expect(metrics).toEqual({
      'first suspicion': overCrashes(({ suspected }) => suspected.first),
      'all suspect': overCrashes(({ suspected }) => suspected.all),
      'first removal': overCrashes(({ removed }) => removed.first),
      'all removed': overCrashes(({ removed }) => removed.all),
      dissemination: overCrashes(({ removed: { first, all } }) => all && all - first!),
      'false suspicions': suspicions,
      'false removals': removals,
      'false suspicion rate': expect.closeTo(suspicions / pairHours, 6) as number,
      'false removal rate': expect.closeTo(removals / pairHours, 6) as number,
      messages: expect.closeTo(sent.length / nodeSeconds, 6) as number,
      bytes: expect.closeTo(
        sent.reduce((sum, { bytes }) => sum + bytes, 0) / nodeSeconds,
        6,
      ) as number,
    });
    const ofLive = (kind: string) =>
      log.filter((each) => each.kind === kind && upBefore(log, each.id).includes(memberOf(each)!))
        .length;
    expect([measures.excusedSuspicions, measures.excusedRemovals]).toEqual([
      ofLive('suspected') - suspicions,
      ofLive('removed') - removals,
    ]);
    // This check has a tracker of its own.
    expect(run).noFalseRemovals({ atMost: removals });
    expect(run).not.noFalseRemovals({ atMost: removals - 1 });
  }
  expect(alreadyRemoved).toBeGreaterThan(0);
});
