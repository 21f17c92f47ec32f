/**
 * Generates valid scenario files from the JSON Schema, so that new keys, faults and checks are
 * covered without changes here. A scenario grows by random edits, of which the reader keeps the
 * valid ones.
 */

import type { JsonSchema } from '../../src/scenario/schema/json-schema';
import { jsonSchema } from '../../src/scenario/schema/schema';
import { RandomRoot, type Stream } from '../../src/simulation/random';
import { problemsIn } from './yaml-files';

export type Document = Readonly<Record<string, unknown>>;

/** The keywords that the product's own type for the schema leaves out. */
interface Schema extends JsonSchema {
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minItems?: number;
  readonly allOf?: readonly { readonly oneOf?: readonly JsonSchema[] }[];
}

const SCHEMA = jsonSchema().properties!;
const EDITS = { settings: 8, operations: 3, faults: 10, checks: 12 };

const CLIENTS = { clients: 2, from: '500 ticks', thinkTime: '100 ticks', keys: 2 };
const MIXED = { ...CLIENTS, mix: { read: '40%', update: '20%', put: '20%', delete: '20%' } };
const ATOMIC = {
  ...CLIENTS,
  mix: { read: '30%', put: '10%', setIfAbsent: '20%', compareAndSet: '20%', increment: '20%' },
};

/** Starting points for combinations of settings that single edits are unlikely to reach. */
export const BASES = {
  membership: { cluster: { nodes: 4 } },
  swim: { cluster: { nodes: 4, membership: { protocol: 'swim' }, start: 'converged' } },
  course: { tick: 'course', duration: '300 ticks', cluster: { nodes: 4, replication: {} } },
  quorums: { cluster: { nodes: 4, later: ['n4'], replication: {} }, workload: MIXED },
  sloppy: {
    cluster: { nodes: 4, replication: { quorum: 'sloppy', hints: {} }, storage: { kind: 'log' } },
    workload: MIXED,
  },
  vectors: { cluster: { nodes: 4, replication: { clock: 'vector' } }, workload: MIXED },
  coordinator: { cluster: { nodes: 4, replication: {}, coordinator: 'server' }, workload: MIXED },
  production: {
    cluster: { nodes: 4, later: ['n4'], preset: 'production' },
    workload: { ...ATOMIC, libraryClients: 1 },
  },
  lsm: {
    cluster: { nodes: 3, preset: 'production', storage: { kind: 'lsm' } },
    workload: { ...MIXED, libraryClients: 1, cache: { policy: 'invalidate' } },
  },
} satisfies Record<string, Document>;

/** Keys whose values multiply the cost of a run, and so stay small. */
const COSTLY = ['nodes', 'clients', 'keys', 'count', 'tokens', 'times'];

const ticks = (...counts: number[]) => counts.map((count) => `${count} ticks`);
const BY_UNIT: Readonly<Record<string, readonly string[]>> = {
  time: [...ticks(0, 1, 7, 40, 150, 299, 600, 900, 1300, 1800, 2499), '5 ticks..900 ticks', '1h'],
  node: ['n1', 'n2', 'n3', 'n4', 'c0', 'c1', 'c2'],
  '%': ['0%', '10%', '60%', '100%'],
  rate: ['1/20 ticks', '1/300 ticks'],
  size: ['1B', '70B', '300B', '4KiB'],
  ppm: ['-900000ppm', '200ppm', '900000ppm'],
};
const NAMES = ['k1', 'k2', '1'];
const TEXTS: Readonly<Record<string, readonly string[]>> = {
  event: [
    'crashed',
    'paused',
    'started',
    'suspected',
    'invoked',
    'answered',
    'ringChanged',
    'note',
  ],
  messages: ['heartbeat', 'ping', 'request', 'reply'],
  step: ['-1h', ...ticks(-700, 700), '1h'],
};

export function isValid(document: Document): boolean {
  return problemsIn(JSON.stringify(document)).length === 0;
}

export function randomScenario(seed: string): Document {
  const values = new RandomValues(new RandomRoot(seed).stream('scenario'));
  let document: Document = { duration: '2500 ticks', ...values.pick(Object.values(BASES)) };
  const repeat = (times: number, edit: () => Document) => {
    for (let i = 0; i < times; i++) {
      const edited = { ...document, ...edit() };
      if (isValid(edited)) document = edited;
    }
  };
  const longer = (list: unknown, { items }: JsonSchema, name = '') => [
    ...((list ?? []) as readonly unknown[]),
    values.of(items!, name),
  ];
  repeat(EDITS.settings, () => {
    const key = values.pick(['cluster', 'cluster', 'cluster', 'network', 'disk', 'workload']);
    return { [key]: values.edit(document[key], SCHEMA[key]!, key) };
  });
  repeat(EDITS.operations, () => {
    const workload = (document['workload'] ?? {}) as Document;
    const operations = SCHEMA['workload']!.properties!['operations']!;
    return { workload: { ...workload, operations: longer(workload['operations'], operations) } };
  });
  repeat(EDITS.faults, () => ({ faults: longer(document['faults'], SCHEMA['faults']!) }));
  repeat(EDITS.checks, () => {
    const key = values.pick(['expect', 'expect', 'expect', 'expectFailure']);
    return { [key]: longer(document[key], SCHEMA[key]!) };
  });
  return document;
}

/**
 * Returns a valid step for `document` in which the fault `name` selects `host`, or undefined if
 * there seems to be none.
 */
export function randomFault(
  name: string,
  host: string,
  tick: number,
  document: Document,
): Document | undefined {
  const units = { ...BY_UNIT, node: [host, host, 'n1'], time: ticks(40) };
  const values = new RandomValues(new RandomRoot(name).stream(host), units);
  const schema = SCHEMA['faults']!.items!.properties![name]!;
  return Array.from({ length: 200 }, () => ({
    at: `${tick} ticks`,
    [name]: values.of(schema, name),
  }))
    .filter((step) => JSON.stringify(step).includes(`"${host}"`))
    .slice(0, 60)
    .find((step) => isValid({ ...document, faults: [step] }));
}

class RandomValues {
  constructor(
    private readonly stream: Stream,
    private readonly units = BY_UNIT,
  ) {}

  pick<T>(choices: readonly T[]): T {
    return choices[this.stream.below(choices.length)]!;
  }

  /** Returns `value` with one setting changed, at any depth. */
  edit(value: unknown, schema: Schema, name: string): unknown {
    const { properties } = schema.anyOf?.find((each) => each.properties) ?? schema;
    if (properties === undefined || typeof value !== 'object') return this.of(schema, name);
    const current = value as Document;
    // Favor the sections that are in use, because they hold most of the settings.
    const sections = Object.keys(current).filter((key) => typeof current[key] === 'object');
    const key = this.pick([...Object.keys(properties), ...sections, ...sections, ...sections]);
    return { ...current, [key]: this.edit(current[key], properties[key]!, key) };
  }

  /** Returns a random value for the key `name`. It fits the schema, but may break other rules. */
  of(schema: Schema, name: string): unknown {
    const { anyOf, items, minItems = 1, minimum, maximum = 0, type } = schema;
    if (anyOf !== undefined) return this.of(this.pick(anyOf), name);
    if (schema.enum !== undefined) return this.pick(schema.enum);
    if (schema.properties !== undefined) return this.map(schema);
    if (items !== undefined)
      return Array.from({ length: minItems + this.stream.below(2) }, () => this.of(items, name));
    if (type === 'boolean') return this.pick([true, true, false]);
    if (minimum === undefined)
      return this.pick(TEXTS[name] ?? this.units[schema['x-unit'] ?? ''] ?? NAMES);
    const small = Math.min(minimum + this.stream.below(5), maximum);
    return COSTLY.includes(name) ? small : this.pick([small, small, small, maximum]);
  }

  /** Sets the required keys, one key of each exclusive group, and a few of the others. */
  private map({ properties = {}, required = [], allOf = [] }: Schema): Document {
    const groups = allOf.map(({ oneOf = [] }) => oneOf.flatMap((each) => each.required ?? []));
    const optional = Object.keys(properties).filter((key) => !groups.flat().includes(key));
    const keys = [
      ...required,
      ...groups.filter((group) => group.length > 0).map((group) => this.pick(group)),
      ...optional.filter(
        () => this.stream.below(groups.length > 1 ? 12 : optional.length + 1) === 0,
      ),
    ];
    return Object.fromEntries(keys.map((key) => [key, this.of(properties[key]!, key)]));
  }
}
