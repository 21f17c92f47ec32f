/** Truncates a scenario and rounds its times. */

import type { FaultStep } from '../../scenario/model/fault-plan';
import type { Scenario } from '../../scenario/model/scenario';

/** The units, in microseconds, to which shrinking tries to round times. */
const UNITS_MICROS = [10_000_000, 5_000_000, 1_000_000, 100_000, 10_000, 1000];
const COURSE_UNITS = [100, 50, 10, 5];

/** Fields that hold the duration of a fault. */
const DURATION_FIELDS = ['for', 'restartAfter', 'lastsTicks'];

/** Rounding units in ticks, largest first. */
export function roundingUnitsOf({ tickMicros }: Scenario): readonly number[] {
  if (tickMicros === undefined) return COURSE_UNITS;
  return UNITS_MICROS.map((micros) => micros / tickMicros).filter(
    (ticks) => Number.isInteger(ticks) && ticks > 1,
  );
}

/** Ends the scenario after `durationTicks`, and drops later steps. */
export function endingAt(scenario: Scenario, durationTicks: number): Scenario {
  const lastTick = durationTicks - 1;
  const inTime = <T extends { readonly at?: number }>(steps: readonly T[]) =>
    steps.filter(({ at = 0 }) => at <= lastTick);
  const { workload, network, expect } = scenario;
  const { loss } = network;
  const { until = Infinity, ...schedule } = scenario.schedule ?? { from: 0, steps: [] };
  return {
    ...scenario,
    durationTicks,
    network: {
      ...network,
      ...(loss === undefined ? {} : { loss: cutOff(loss, lastTick) }),
    },
    workload:
      'course' in workload
        ? workload
        : {
            announcements: inTime(workload.announcements),
            operations: inTime(workload.operations),
            ...(workload.clients === undefined
              ? {}
              : { clients: cutOff(workload.clients, lastTick) }),
          },
    faults: scenario.faults.flatMap((step): FaultStep[] => {
      if ('at' in step) return inTime([step]);
      if ((step.first ?? 0) > lastTick) return [];
      return [(step.last ?? 0) > lastTick ? { ...step, last: lastTick } : step];
    }),
    ...(scenario.schedule && {
      schedule: {
        ...schedule,
        from: Math.min(schedule.from, lastTick),
        ...(schedule.clientsFrom! > lastTick && { clientsFrom: lastTick }),
        ...(until <= lastTick && { until }),
        steps: inTime(schedule.steps),
      },
    }),
    expect: expect.map((each) => cutOff(each, lastTick)),
  };
}

function cutOff<T extends object>(span: T, lastTick: number): T {
  const { lastTick: last = 0 } = span as { readonly lastTick?: number };
  return last <= lastTick ? span : { ...span, lastTick };
}

/** Locates a time field of a fault step or operation. */
export interface TimeField {
  readonly list: 'faults' | 'operations';
  readonly index: number;
  readonly field: string;
}

const TIMES = ['at', 'gapTicks', ...DURATION_FIELDS];

/** The times that exceed the rounding unit and are not a multiple of it. */
export function unevenTimes(scenario: Scenario, unit: number): readonly TimeField[] {
  const of = (list: TimeField['list'], steps: readonly object[]) =>
    steps.flatMap((step, index) =>
      Object.entries(step as Readonly<Record<string, number>>)
        .filter(([field, ticks]) => TIMES.includes(field) && ticks > unit && ticks % unit > 0)
        .map(([field]) => ({ list, index, field })),
    );
  const { workload, faults } = scenario;
  return [
    ...of('faults', faults),
    ...of('operations', 'operations' in workload ? workload.operations : []),
  ];
}

/** Rounds the given times to the nearest multiple of the unit, but the length of a fault downward. */
export function withRoundTimes(
  scenario: Scenario,
  places: readonly TimeField[],
  unit: number,
): Scenario {
  const rounded = <T extends object>(list: TimeField['list'], steps: readonly T[]): readonly T[] =>
    steps.map((step, index) => {
      const fields = places.filter((place) => place.list === list && place.index === index);
      const times = fields.map(({ field }) => {
        const ticks = Number((step as Readonly<Record<string, unknown>>)[field]);
        const round = DURATION_FIELDS.includes(field) ? Math.floor : Math.round;
        return [field, round(ticks / unit) * unit] as const;
      });
      return { ...step, ...Object.fromEntries(times) };
    });
  const { workload, faults } = scenario;
  return {
    ...scenario,
    faults: rounded('faults', faults),
    workload:
      'operations' in workload
        ? { ...workload, operations: rounded('operations', workload.operations) }
        : workload,
  };
}
