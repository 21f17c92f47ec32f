/** The top-level schema of scenario files, and its JSON Schema form. */

import * as z from 'zod';
import { PROTOCOLS, type Protocols } from '../../membership/protocols';
import { apps } from './keys/apps';
import { clusterWith } from './keys/cluster';
import { disk } from './keys/disk';
import { duration, flag, text, tickLength, word } from './core/scalar-kinds';
import { network } from './keys/network';
import { schedule } from './keys/schedule';
import { workload } from './keys/workload';
import { expectationSchema } from './expectations';
import { type JsonSchema, withKeyConditions, withSharedDefinitions } from './json-schema';
import { stepSchema } from './step-schema';
import { withDescription, list, LITERAL_DEFAULT, map } from './core/zod-containers';
import type { AdaptedStore } from '../../plugins/running/attached-store';
import { CHECK_TRAITS } from '../model/check-traits';
import type { Plugins } from '../builder/plugins';

const CHECK_NAMES = Object.keys(CHECK_TRAITS) as (keyof typeof CHECK_TRAITS)[];

/** @param hasPrograms whether `duration` and `cluster` are optional */
function schemaOf(protocols: Protocols, store: AdaptedStore | undefined, hasPrograms: boolean) {
  const main = {
    duration: duration(
      'Length of the run. Required unless `apps` has a client, which by default may take 10min.',
    ).schema,
    cluster: clusterWith(protocols, store).schema,
  };
  const others = {
    name: text('Scenario name.', { default: 'the file name' }).schema,
    seed: text('Random seed. `--seed` overrides it.', { default: '1' }).schema,
    store: text('Module of a custom store, relative to this file. `--store` overrides it.').schema,
    protocol: text('Module of your own protocol, relative to this file. `--protocol` overrides it.')
      .schema,
    tick: tickLength(
      'Resolution of the simulated clock. With `course`, a tick has no length, as in `.conf` files, and all times must be given in ticks.',
      { default: '1ms' },
    ).schema,
    realistic: flag(
      'Whether `workload.keys.preload`, `workload.zones`, `workload.failover`, `network.selfMessages` and `network.refuseConnections` default to the behavior of a real cluster.',
      { implicitDefault: 'true (false with `tick: course` or a `schedule`)' },
    ).schema,
    network: network.schema,
    disk: disk.schema,
    workload: workload.schema,
    apps: apps.schema,
    faults: withDescription(
      list(stepSchema),
      'Fault steps, in any order. Each has one trigger and one action.',
    ),
    schedule: schedule.schema,
    expect: withDescription(list(expectationSchema), 'Checks that must pass.'),
    expectFailure: withDescription(
      list(expectationSchema),
      'Checks that must fail, for scenarios that demonstrate an anomaly.',
    ),
    skipChecks: withDescription(
      list(word('The name of a check.', [...CHECK_NAMES, 'coverage' as const]).schema),
      'Checks that ringsim must not add, to the scenario or in a search. Those under `expect` still count. `coverage` requires every fault step to have an effect, and every property to read a value.',
    ),
    knownFailures: withDescription(
      list(
        text('Part of a message, a location such as `server.js:20`, or part of the code there.')
          .schema,
      ),
      'Bugs of `apps` that are not fixed yet. A failure whose message or source line contains one of these texts is counted, and does not fail the run.',
    ),
    addEventually: flag(
      '`false` means `skipChecks: [eventually]`. Saved reproducers may have it.',
      { implicitDefault: true },
    ).schema,
  };
  const lenient = () => map({}, { ...main, ...others });
  return hasPrograms ? lenient() : (map(main, others) as unknown as ReturnType<typeof lenient>);
}

/** The schema of scenario files that use only the built-in membership protocols. */
export const scenarioSchema = schemaOf(PROTOCOLS, undefined, true);

/** Writing one reproducer reads dozens of scenarios with the same plug-ins. */
// eslint-disable-next-line no-restricted-syntax -- A cache cannot affect a run.
let latest = { parts: [] as unknown[], schema: scenarioSchema };

export function scenarioSchemaWith(
  { protocols, store }: Plugins,
  hasPrograms: boolean,
): typeof scenarioSchema {
  const parts = [protocols.size, ...protocols.values(), store, hasPrograms];
  if (parts.some((part, i) => part !== latest.parts[i]))
    latest = { parts, schema: schemaOf(protocols, store, hasPrograms) };
  return latest.schema;
}

/**
 * A scenario file after schema validation. Units are parsed, but `low..high` ranges are not yet
 * sampled.
 */
export type ScenarioDocument = z.output<typeof scenarioSchema>;

/** Returns the schema as a tree without references, for code that walks it. */
export function jsonSchema(): JsonSchema {
  const schema = z.toJSONSchema(scenarioSchema, {
    io: 'input',
    unrepresentable: 'any',
    target: 'draft-7',
    override: ({ jsonSchema: each }) => {
      if (LITERAL_DEFAULT in each) each.default = each[LITERAL_DEFAULT];
      Reflect.deleteProperty(each, LITERAL_DEFAULT);
    },
  });
  return { ...withKeyConditions(schema as JsonSchema), title: 'ringsim scenario' } as JsonSchema;
}

/** Returns the schema for editors, in which each repeated part appears once, under `$defs`. */
export function publishedSchema(): JsonSchema {
  return withSharedDefinitions(jsonSchema());
}
