/**
 * Validators for the structure of a scenario in a saved run. This file fails to compile if a field
 * of `Scenario` has no validator.
 */

import type { FieldRange } from '../values/field-ranges';
import type { ResolvedFault } from '../model/fault-plan';
import type { Parameter } from '../../membership/core/parameters';
import { InputError, quoteInput } from '../../common/input-error';
import type { Protocols } from '../../membership/protocols';
import type {
  LogOptions,
  LsmOptions,
  MemoryOptions,
} from '../../hash-table/storage/storage-options';
import type { AppOptions } from '../sections/apps';
import type { ClientsOptions } from '../sections/clients';
import type { Expectation } from '../model/expectation';
import type { Announcement, ResolvedOperation, Script } from '../sections/workload';
import type { Scenario } from '../model/scenario';
import {
  dynamic,
  type FieldsOf,
  flag,
  list,
  natural,
  number,
  object,
  oneOf,
  selectByKey,
  optional,
  type Validator,
  table,
  text,
  selectByTag,
} from '../../common/validators';
import {
  app,
  checks,
  clients,
  cpu,
  disk,
  faults,
  log,
  network,
  operation,
  ring,
  schedule,
  store,
} from '../generated/validators';

type Fields = Readonly<Record<string, Validator>>;

const action = dynamic((value, place) => object(selectByKey(faults, value, place)));

const event = object({
  kind: text,
  node: optional(natural),
  member: optional(natural),
  key: optional(text),
  messages: optional(list(text)),
});
const TRIGGERS: Readonly<Record<string, Fields>> = {
  at: { at: natural },
  every: { every: natural, first: natural, last: natural },
  when: {
    when: event,
    after: natural,
    times: natural,
    first: optional(natural),
    last: optional(natural),
  },
};
const NAMED: Fields = { id: text, announce: optional(list(text)) };

const ranges = optional(list(object<FieldRange>({ field: list(text), low: number, high: number })));
const faultStep = dynamic((value, place) => {
  const trigger = selectByKey(TRIGGERS, value, place);
  const during = optional(oneOf('faults'));
  return object({ ...NAMED, ranges, during, ...trigger, ...selectByKey(faults, value, place) });
});

export const resolvedFault: Validator = dynamic((value, place) => {
  const own: FieldsOf<Pick<ResolvedFault, 'at'> & Partial<Pick<ResolvedFault, 'rule'>>> = {
    at: natural,
    rule: optional(action),
  };
  return object({ ...NAMED, ...own, ...selectByKey(faults, value, place) });
});

export const resolvedOperation = object<ResolvedOperation>({
  ...operation,
  asked: optional(natural),
  request: natural,
});

export const announcement = object<Announcement>({ at: natural, lines: list(text) });

const clientOptions = object<ClientsOptions>({
  ...clients,
  loop: oneOf('open', 'closed'),
  intervalTicks: number,
});

const courseTest = oneOf('CREATE', 'READ', 'UPDATE', 'DELETE');
const script = object<Script>({
  announcements: list(announcement),
  operations: list(object(operation)),
  clients: optional(clientOptions),
});
const WORKLOADS = { course: object({ course: courseTest }), operations: script };

const RUBRICS = {
  membership: object({ part: text, failures: oneOf('single', 'multi'), drops: flag }),
  store: object({ part: text, test: courseTest }),
};

const EXPECTATIONS: Readonly<Record<string, Validator>> = Object.fromEntries(
  Object.entries(checks).map(([check, fields]) => [check, object({ check: text, ...fields })]),
);

export const checkNames = list(
  oneOf(...(Object.keys(checks) as Expectation['check'][]), 'coverage'),
);
export const expectations = list<Expectation>(
  dynamic((value, place) => selectByTag(EXPECTATIONS, 'check', value, place)),
);

const PARAMETERS: Readonly<Record<Parameter['kind'], Validator>> = {
  time: natural,
  count: natural,
  number,
  flag,
  // `validateScenario` checks whether the parameter also takes a count.
  word: dynamic((value) => (typeof value === 'number' ? natural : text)),
};

function membershipValidator(protocols: Protocols): Validator {
  const all = Array.from(protocols, ([name, { parameters }]) => {
    const shapes = Object.entries<Parameter>(parameters).map(([parameter, { kind, before }]) => {
      const shape = PARAMETERS[kind];
      return [parameter, before === undefined ? shape : optional(shape)] as const;
    });
    const fields = { protocol: text, introducers: list(natural), ...Object.fromEntries(shapes) };
    return [name, object(fields)] as const;
  });
  const shapes = Object.fromEntries(all);
  return dynamic((value, place) => {
    const { protocol } = Object(value) as { protocol?: unknown };
    if (typeof protocol !== 'string' || protocols.has(protocol))
      return selectByTag(shapes, 'protocol', value, place);
    const problem = `needs the custom protocol ${quoteInput(protocol)}; pass its module to --protocol`;
    throw new InputError(place, problem);
  });
}

const STORAGES: Readonly<Record<string, Validator>> = {
  memory: object<MemoryOptions>({ kind: oneOf('memory') }),
  log: object<LogOptions>({ ...log, kind: oneOf('log') }),
  lsm: object<LsmOptions>({ ...log, kind: oneOf('lsm') }),
};
const storage = dynamic((value, place) => selectByTag(STORAGES, 'kind', value, place));
/** Validates only the structure of a saved scenario; `validateScenario` checks its consistency. */
export const scenarioValidatorWith = (protocols: Protocols): Validator =>
  object<Scenario>({
    name: text,
    tickMicros: optional(number),
    durationTicks: natural,
    cluster: object<Omit<Scenario['cluster'], 'recorded'>>({
      preset: optional(oneOf('production')),
      nodes: natural,
      start: oneOf('joining', 'converged'),
      starts: object({ nodes: natural, ticks: natural }),
      later: list(natural),
      zones: optional(table(list(natural))),
      nodeOrder: oneOf('arrival', 'falling'),
      membership: membershipValidator(protocols),
      store: optional(object(store)),
      // `validateScenario` checks the values against the store's declarations.
      customStore: optional(object({ name: text, parameters: optional(table(() => undefined)) })),
      storage: optional(storage),
      coordinator: optional(oneOf('node', 'client', 'server')),
      redis: optional(object({ scripting: optional(flag), multiKeyTransactions: optional(flag) })),
      cpu: optional(object(cpu)),
      knobs: optional(table(natural)),
      ring: object(ring),
    }),
    realistic: optional(oneOf(true)),
    network: object(network),
    disk: object(disk),
    workload: dynamic((value, place) => selectByKey(WORKLOADS, value, place)),
    apps: optional(list(object<AppOptions>({ ...app, digest: optional(text) }))),
    faults: list(faultStep),
    nearCallersOnly: optional(oneOf(true)),
    schedule: optional(object(schedule)),
    expect: expectations,
    expectFailure: expectations,
    skipChecks: optional(checkNames),
    knownFailures: optional(list(text)),
    rubric: optional(dynamic((value, place) => selectByTag(RUBRICS, 'part', value, place))),
  });
