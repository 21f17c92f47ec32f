/** The `cluster.zones` key of a scenario file. */

import * as z from 'zod';
import { ZONE_COUNT_MAX, type Zones } from '../../sections/zones';
import { list } from '../core/container-kinds';
import { count, node } from '../core/scalar-kinds';
import type { ValueKind } from '../core/value-kind';
import { withDescription } from '../core/zod-containers';

const description =
  "The nodes of each zone, as in `{ a: [n1, n2], b: [n3, n4] }`, or a number of equal zones named a, b and so on. A key's replicas are placed in different zones.";
const zoneCount = count('Number of zones.', { min: 1, max: ZONE_COUNT_MAX });
const nodes = list('Nodes of a zone.', node('A node.'));
const byName = z.record(z.string(), nodes.schema, {
  error: 'expected a number of zones, or a map such as { a: [n1, n2], b: [n3, n4] }',
});
const schema = z.union([zoneCount.schema, byName]);

type ZoneCount = z.output<typeof zoneCount.schema>;

/** Unlike the values of a parsed count, those of a map of zones are all lists of nodes. */
function isCount(found: z.output<typeof schema>): found is ZoneCount {
  return !Object.values(found).every(Array.isArray);
}

export const zones: ValueKind<z.output<typeof schema>, number | Zones> = {
  description,
  about: { implicitDefault: 'none' },
  form: { type: 'ZonesSpec', shape: 'table(list(address))' },
  schema: withDescription(schema, description, 'none'),
  build: (found, setting, path) =>
    isCount(found)
      ? zoneCount.build(found, setting, path)
      : mapValues(found, (each, name) => nodes.build(each, setting, [...path, name])),
  byDefault: () => undefined,
  write: (built, inWords) =>
    typeof built === 'number' ? built : mapValues(built, (each) => nodes.write(each, inWords)),
};

function mapValues<T, U>(
  map: Readonly<Record<string, T>>,
  convert: (value: T, name: string) => U,
): Record<string, U> {
  return Object.fromEntries(
    Object.entries(map).map(([name, value]) => [name, convert(value, name)]),
  );
}
