/**
 * "Before, during and after faults" in docs/reference/results.md, tick by tick. The comment at the top
 * of src/analysis/state/fault-spans.ts says when each fault is active.
 */

import { isAnswer } from './model/operations';
import { requestsOf, timeoutOf } from './clients/service';
import { eventsOf, type Log } from './definition';
import { bootsOf, nextOn, pausesOf, wipesOf } from './model/cluster';

type Span = readonly [from: number, until: number | undefined];

/** A node's fault lasts until it can serve again, so an outage and the next start are one fault. */
function outagesOf(log: Log): Span[] {
  return Array.from({ length: log.scenario.cluster.nodes }, (_, i) => {
    const parts = impairmentsOf(log, i + 1);
    const isContinued = ([from]: Span) =>
      parts.some(([earlier, until = Infinity]) => earlier < from && from <= until);
    const endOf = ([from, until = Infinity]: Span): number =>
      Math.max(until, ...parts.filter(([next]) => from < next && next <= until).map(endOf));
    return parts.filter((part) => !isContinued(part)).map((part): Span => [part[0], endOf(part)]);
  }).flat();
}

function impairmentsOf(log: Log, address: number): Span[] {
  const { preset, storage, ring } = log.scenario.cluster;
  const isOwn = ({ node }: { readonly node: number }) => node === address;
  const sigterms = eventsOf(log, 'changed').filter(({ data }) => data.fault === 'stop');
  const replays = preset !== undefined || (storage?.kind ?? 'memory') !== 'memory';
  const losses = ring.policy === 'auto' ? [] : wipesOf(log);
  return [
    ...[...sigterms, ...eventsOf(log, 'crashed', 'stopped')]
      .filter(isOwn)
      .map((down): Span => [down.time, nextOn(log, down, 'started')?.time]),
    ...pausesOf(log)
      .filter(isOwn)
      .map(({ from, to }): Span => [from, to]),
    ...bootsOf(log)
      .map(({ start }) => start)
      .filter(isOwn)
      .map((start): Span => [
        start.time,
        (replays ? nextOn(log, start, 'recovered') : start)?.time,
      ]),
    ...losses
      .filter(isOwn)
      .map((loss): Span => [loss.time, nextOn(log, loss, 'rebuilt', 'served')?.time]),
  ];
}

/** Returns the stretches of ticks that pass a test. */
function stretchesOf(log: Log, test: (tick: number) => boolean): Span[] {
  const marks = Array.from({ length: log.end }, (_, tick) => (test(tick) ? 'x' : ' ')).join('');
  return [...marks.matchAll(/x+/g)].map(({ index, 0: text }) => [index, index + text.length]);
}

/** Returns when a request was first rejected or changed what the ring says about its node. */
function decisionOn(log: Log, member: number, at: number): number {
  const rings = eventsOf(log, 'ringChanged').filter(({ data }, i, all) =>
    all.slice(0, i).every((earlier) => earlier.data.epoch < data.epoch),
  );
  const placeIn = (ring: (typeof rings)[number] | undefined) =>
    (['added', 'taken', 'moving'] as const)
      .filter((list) => ring?.data[list].includes(member))
      .join();
  const times = [
    ...rings.filter((ring, i) => placeIn(ring) !== placeIn(rings[i - 1])),
    ...eventsOf(log, 'moveRefused').filter(({ data }) => data.member === member),
  ].flatMap(({ time }) => (time >= at ? time : []));
  return times.length === 0 ? at : Math.min(...times);
}

function spansOf(log: Log, second: number): Span[] {
  const { faults: plan } = log.run.plan;
  const isSetting = (step: (typeof plan)[number]) =>
    'link' in step &&
    step.at === 0 &&
    !(step.link.cut ?? step.link.hold) &&
    !plan.some((each) => 'heal' in each && each.heal === step.id);
  const steps = plan.filter(
    (step) =>
      !isSetting(step) &&
      !Object.values(step).some(
        (value) => (Object(value) as { nodes?: number[] }).nodes?.length === 0,
      ),
  );
  const first = steps[0]?.at ?? Infinity;
  const ofSteps = steps.flatMap((step): Span[] => {
    if ('start' in step || 'resume' in step || 'heal' in step) return [];
    if ('addOwner' in step) return [[step.at, decisionOn(log, step.addOwner, step.at)]];
    if ('removeOwner' in step) return [[step.at, decisionOn(log, step.removeOwner, step.at)]];
    if (!('link' in step || 'partition' in step)) return [[step.at, step.at]];
    return [[step.at, steps.find((each) => 'heal' in each && each.heal === step.id)?.at]];
  });
  const rings = eventsOf(log, 'ringChanged').toSorted((a, b) => b.data.epoch - a.data.epoch);
  const isChanging = (tick: number) =>
    (rings.find(({ time }) => time <= tick)?.data.moving.length ?? 0) > 0;
  const faults = [...outagesOf(log), ...stretchesOf(log, isChanging), ...ofSteps]
    .filter(([, until = Infinity]) => until >= first)
    .map(([from, until = Infinity]) => [Math.max(first, from), until] as const);
  return stretchesOf(log, (tick) =>
    faults.some(([from, until]) => from <= tick && tick < Math.max(until, from + second)),
  );
}

export function faultImpactOf(log: Log) {
  const second = 1e6 / log.scenario.tickMicros!;
  const spans = spansOf(log, second).map(([from, until]) => ({ from, until: until! }));
  const all = requestsOf(log).map(({ client, at, endedAt, end }) => ({
    at,
    end: endedAt ?? log.end,
    isOpen: endedAt === undefined,
    isCounted: endedAt !== undefined || at + timeoutOf(log, client) < log.end,
    isAnswered: isAnswer(end?.data),
  }));
  if (spans.length === 0 || all.length === 0) return undefined;
  const measure = (some: typeof all) => {
    const counted = some.filter(({ isCounted }) => isCounted);
    const times = counted.map(({ at, end }) => end - at).sort((a, b) => a - b);
    const [p50, p99] = [50, 99].map((p) => times[Math.ceil((p * times.length) / 100) - 1]);
    const answered = some.filter(({ isAnswered }) => isAnswered).length;
    const unfinished = some.filter(({ isOpen }) => isOpen).length;
    const max = Math.max(...some.map(({ at, end }) => end - at));
    return some.length === 0
      ? undefined
      : { count: counted.length, answered, unfinished, p50, p99, max };
  };
  const during = all.filter(({ at, end }) => spans.some((s) => at < s.until && end >= s.from));
  const before = all.filter(({ end }) => end < spans[0]!.from);
  const after = all.filter(({ at }) => at >= spans.at(-1)!.until);
  const between = all.filter(
    (each) => ![before, during, after].some((list) => list.includes(each)),
  );
  const seconds = Array.from({ length: Math.ceil(log.end / second) }, (_, i) => i * second)
    .flatMap((from) => {
      const measured = measure(all.filter(({ at }) => from <= at && at < from + second));
      return measured ? { from, ...measured } : [];
    })
    .sort((a, b) => b.count - b.answered - (a.count - a.answered) || b.max - a.max);
  return {
    spans,
    before: measure(before),
    during: measure(during),
    between: measure(between),
    after: measure(after),
    worstSecond: seconds[0],
  };
}
