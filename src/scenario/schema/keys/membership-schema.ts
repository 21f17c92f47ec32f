/** The schema of `cluster.membership`, derived from the parameters that the protocols declare. */

import * as z from 'zod';
import type { Parameter } from '../../../membership/core/parameters';
import type { Protocols } from '../../../membership/protocols';
import { fileKeyOf } from '../../../membership/core/parameter-values';
import { count, countOr, decimal, duration, flag, node, word } from '../core/scalar-kinds';
import { withDescription, list, map } from '../core/zod-containers';

/** The declarations of one scenario key by all the protocols that have that parameter. */
type ParameterUses = readonly { readonly protocol: string; readonly parameter: Parameter }[];

export function membershipSchema(protocols: Protocols) {
  const names = [...protocols.keys()];
  const presets = [...protocols.values()].flatMap((each) => Object.keys(each.presets ?? {}));
  const fields = Array.from(usesByKey(protocols), ([name, uses]) => [name, fieldOf(uses)]);
  return z.union([
    word('Protocol name.', names).schema,
    map(
      {},
      {
        protocol: word('Protocol name.', names, { default: 'heartbeat' }).schema,
        preset: word('Default parameters, from a profile of Serf or memberlist.', presets, {
          default: 'serf',
        }).schema,
        introducers: withDescription(
          list(node('A seed node.').schema).min(1, {
            error: 'needs at least one node',
          }),
          'Seed nodes, which other nodes contact to join the cluster.',
          'n1',
        ),
        ...(Object.fromEntries(fields) as Readonly<Record<string, z.ZodType>>),
      },
    ),
  ]);
}

function usesByKey(protocols: Protocols): ReadonlyMap<string, ParameterUses> {
  const found = new Map<string, { protocol: string; parameter: Parameter }[]>();
  for (const [protocol, { parameters }] of protocols) {
    for (const [name, parameter] of Object.entries<Parameter>(parameters)) {
      const uses = found.getOrInsert(fileKeyOf(name), []);
      uses.push({ protocol, parameter });
    }
  }
  return found;
}

export function fieldOf(uses: ParameterUses): z.ZodType {
  const { parameter } = uses[0]!;
  const description = describeParameter(uses);
  const limits = { ...defaultOf(uses), ...limitsOf(uses) };
  switch (parameter.kind) {
    case 'time':
      return duration(description, limits).schema;
    case 'count':
      return count(description, limits).schema;
    case 'number':
      return decimal(description, limits).schema;
    case 'flag':
      return flag(description, limits).schema;
    case 'word':
      return parameter.countMax === undefined
        ? word(description, parameter.words, limits).schema
        : countOr(description, parameter.words, { ...limits, max: parameter.countMax }).schema;
  }
}

/** Joins the protocols' descriptions of a key, merging identical ones. */
function describeParameter(uses: ParameterUses): string {
  const descriptions = new Set(uses.map(({ parameter }) => parameter.what));
  return Array.from(descriptions, (what) => {
    const who = uses.filter(({ parameter }) => parameter.what === what);
    return `${who.map(({ protocol }) => protocol).join(', ')}: ${what}`;
  }).join(' ');
}

function defaultOf(uses: ParameterUses) {
  const all = new Set(uses.map(({ parameter }) => parameter.default));
  if (all.size === 1) return { default: uses[0]!.parameter.default };
  const each = uses.map(({ protocol, parameter }) => `${String(parameter.default)} (${protocol})`);
  return { default: each.join(', ') };
}

/** Returns the widest limits among the protocols. Each protocol's own limits are checked later. */
function limitsOf(uses: ParameterUses): { min?: number; max?: number } {
  const [first] = uses;
  if (first === undefined || !('min' in first.parameter)) return {};
  const all = uses.map(({ parameter }) => parameter as { min: number; max?: number });
  const min = Math.min(...all.map((each) => each.min));
  const tops = all.flatMap(({ max }) => (max === undefined ? [] : [max]));
  return tops.length === 0 ? { min } : { min, max: Math.max(...tops) };
}
