/**
 * Validators for the structure of a scenario in a saved run. This file fails to compile if a field
 * of `Scenario` has no validator.
 */

import type { FieldRange } from './field-ranges';
import type { ResolvedFault } from './fault-plan';
import type { Parameter } from '../node/membership/parameters';
import { PROTOCOLS, type Protocols } from '../node/membership/protocols';
import type { LogOptions, MemoryOptions } from '../node/storage/storage-options';
import type { ClientsOptions } from './clients';
import type { Expectation } from './expectation';
import type { Announcement, ResolvedOperation, Script } from './script';
import type { Scenario } from './scenario';
import {
  chosen,
  type FieldsOf,
  flag,
  list,
  natural,
  number,
  object,
  oneOf,
  onlyOf,
  optional,
  type Shape,
  text,
  wordOf,
} from './shape';
import { checks, clients, disk, faults, log, network, operation, ring, store } from './shapes';

type Fields = Readonly<Record<string, Shape>>;

const action = chosen((value, place) => object(onlyOf(faults, value, place)));

const event = object({
  kind: text,
  node: optional(natural),
  member: optional(natural),
  key: optional(text),
});
const TRIGGERS: Readonly<Record<string, Fields>> = {
  at: { at: natural },
  every: { every: natural, first: natural, last: natural },
  when: { when: event, after: natural, times: natural },
};
const NAMED: Fields = { id: text, announce: optional(list(text)) };

const ranges = optional(list(object<FieldRange>({ field: list(text), low: number, high: number })));
const faultStep = chosen((value, place) => {
  const trigger = onlyOf(TRIGGERS, value, place);
  return object({ ...NAMED, ranges, ...trigger, ...onlyOf(faults, value, place) });
});

export const resolvedFault: Shape = chosen((value, place) => {
  const own: FieldsOf<Pick<ResolvedFault, 'at'> & Partial<Pick<ResolvedFault, 'rule'>>> = {
    at: natural,
    rule: optional(action),
  };
  return object({ ...NAMED, ...own, ...onlyOf(faults, value, place) });
});

export const resolvedOperation = object<ResolvedOperation>({
  ...operation,
  asked: optional(natural),
  request: natural,
});

export const announcement = object<Announcement>({ at: natural, lines: list(text) });

const ofClients = object<ClientsOptions>({
  ...clients,
  loop: oneOf('open', 'closed'),
  intervalTicks: number,
});

const courseTest = oneOf('CREATE', 'READ', 'UPDATE', 'DELETE');
const script = object<Script>({
  announcements: list(announcement),
  operations: list(object(operation)),
  clients: optional(ofClients),
});
const WORKLOADS = { course: object({ course: courseTest }), operations: script };

const RUBRICS = {
  membership: object({ part: text, failures: oneOf('single', 'multi'), drops: flag }),
  store: object({ part: text, test: courseTest }),
};

const EXPECTATIONS: Readonly<Record<string, Shape>> = Object.fromEntries(
  Object.entries(checks).map(([check, fields]) => [check, object({ check: text, ...fields })]),
);

export const expectations = list<Expectation>(
  chosen((value, place) => wordOf(EXPECTATIONS, 'check', value, place)),
);

const PARAMETERS: Readonly<Record<Parameter['kind'], Shape>> = {
  time: natural,
  count: natural,
  number,
  flag,
  word: text,
};

function membershipShape(protocols: Protocols): Shape {
  const all = Array.from(protocols, ([name, { parameters }]) => {
    const shapes = Object.entries<Parameter>(parameters).map(([parameter, { kind, before }]) => {
      const shape = PARAMETERS[kind];
      return [parameter, before === undefined ? shape : optional(shape)] as const;
    });
    const fields = { protocol: text, introducers: list(natural), ...Object.fromEntries(shapes) };
    return [name, object(fields)] as const;
  });
  const shapes = Object.fromEntries(all);
  return chosen((value, place) => wordOf(shapes, 'protocol', value, place));
}

const STORAGES: Readonly<Record<string, Shape>> = {
  memory: object<MemoryOptions>({ kind: oneOf('memory') }),
  log: object<LogOptions>({ ...log, kind: oneOf('log') }),
};
const storage = chosen((value, place) => wordOf(STORAGES, 'kind', value, place));
/** Validates only the structure of a saved scenario; `validateScenario` checks its consistency. */
export const scenarioShapeWith = (protocols: Protocols): Shape =>
  object<Scenario>({
    name: text,
    tickMicros: optional(number),
    durationTicks: natural,
    cluster: object<Scenario['cluster']>({
      preset: optional(oneOf('production')),
      nodes: natural,
      start: oneOf('joining', 'converged'),
      starts: object({ nodes: natural, ticks: natural }),
      later: list(natural),
      nodeOrder: oneOf('arrival', 'falling'),
      membership: membershipShape(protocols),
      store: optional(object(store)),
      storage: optional(storage),
      coordinator: optional(oneOf('node', 'client', 'server')),
      ring: object(ring),
    }),
    network: object(network),
    disk: object(disk),
    workload: chosen((value, place) => onlyOf(WORKLOADS, value, place)),
    faults: list(faultStep),
    expect: expectations,
    expectFailure: expectations,
    rubric: optional(chosen((value, place) => wordOf(RUBRICS, 'part', value, place))),
  });

/** The validator with only the built-in membership protocols. */
export const scenarioShape = scenarioShapeWith(PROTOCOLS);
