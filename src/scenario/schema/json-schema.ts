/** The JSON Schema that ringsim emits, and the sharing of its repeated parts. */

import { withConditions } from './conditions';

/**
 * The subset of JSON Schema that ringsim emits. The custom `x-` keywords are used to generate the
 * reference documentation.
 */
export interface JsonSchema {
  readonly $defs?: Readonly<Record<string, JsonSchema>>;
  readonly $ref?: string;
  readonly type?: string | string[];
  readonly description?: string;
  readonly enum?: readonly string[];
  readonly default?: string | number | boolean;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
  readonly 'x-is'?: string;
  readonly 'x-unit'?: string;
  readonly 'x-range'?: string;
  readonly 'x-default'?: string;
}

/** Adds to the description of each key when it applies. */
export function withKeyConditions(schema: JsonSchema, path = ''): JsonSchema {
  // The alternatives of a key and the items of a list get the empty name.
  return mapChildren(schema, '', (child, name) => {
    const key = [path, name].filter((part) => part !== '').join('.');
    const inner = withKeyConditions(child, key);
    const { description, 'x-is': short } = child;
    if (name === '' || short === undefined) return inner;
    const full = withConditions(short, key);
    return { ...inner, description: full + description!.slice(short.length), 'x-is': full };
  });
}

/** A shorter part is not worth a reference. */
const SHARED_LENGTH_MIN = 120;

/**
 * Moves repeated parts into `$defs`. Each use keeps its own annotations next to `$ref`. Editors show
 * them, and draft 7 validators ignore them.
 */
export function withSharedDefinitions(root: JsonSchema): JsonSchema {
  const uses = countUses(root);
  const names = new Map<string, string>();
  const $defs: Record<string, JsonSchema> = {};
  const share = (schema: JsonSchema, key: string): JsonSchema => {
    const { rules, annotations } = split(schema);
    const text = JSON.stringify(rules);
    if (uses.get(text) === 1 || text.length < SHARED_LENGTH_MIN)
      return mapChildren(schema, key, share);
    let name = names.get(text);
    if (name === undefined) {
      const unit = schema['x-unit'];
      name = unusedName(unit !== undefined && /^\w+$/.test(unit) ? unit : key, [...names.values()]);
      names.set(text, name);
      $defs[name] = mapChildren(rules, key, share);
    }
    return { $ref: `#/$defs/${name}`, ...annotations };
  };
  return { ...share(root, ''), $defs };
}

/** Counts the parts inside a repeated part only once, because they will be written only once. */
function countUses(root: JsonSchema): Map<string, number> {
  const uses = new Map<string, number>();
  const visit = (schema: JsonSchema): JsonSchema => {
    const text = JSON.stringify(split(schema).rules);
    const earlier = uses.get(text) ?? 0;
    uses.set(text, earlier + 1);
    return earlier === 0 ? mapChildren(schema, '', visit) : schema;
  };
  visit(root);
  return uses;
}

function split(schema: JsonSchema): { rules: JsonSchema; annotations: JsonSchema } {
  const entries = Object.entries(schema);
  const isAnnotation = ([keyword]: [string, unknown]) =>
    /^(description$|default$|x-)/.test(keyword);
  return {
    rules: Object.fromEntries(entries.filter((entry) => !isAnnotation(entry))),
    annotations: Object.fromEntries(entries.filter(isAnnotation)),
  };
}

/** @param key the scenario key that `schema` describes */
function mapChildren(
  schema: JsonSchema,
  key: string,
  change: (child: JsonSchema, key: string) => JsonSchema,
): JsonSchema {
  const { properties, items, anyOf } = schema;
  const entries = Object.entries(properties ?? {});
  return {
    ...schema,
    ...(properties && {
      properties: Object.fromEntries(entries.map(([name, each]) => [name, change(each, name)])),
    }),
    ...(items && { items: change(items, key) }),
    ...(anyOf && { anyOf: anyOf.map((each) => change(each, key)) }),
  };
}

function unusedName(base: string, taken: readonly string[]): string {
  let name = base;
  for (let i = 2; taken.includes(name); i++) name = `${base}${i}`;
  return name;
}
