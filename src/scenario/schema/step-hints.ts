/** Suggestions for unknown keys in a fault step. */

import * as z from 'zod';
import { parseAddress } from '../../host/base/address';
import { nearestWord } from '../../common/nearest-word';
import { isLeaf, type Tree } from './core/tree';
import { quoteInput } from '../../common/input-error';
import { type ExclusiveKeys, describeUnknownKey } from './core/zod-containers';

/**
 * Maps the fault names that other tools use to ringsim's action names, for "did you mean"
 * suggestions.
 */
const ALIASES: ReadonlyMap<string, string> = new Map([
  ['join', 'start'],
  ['restart', 'start'],
  ['kill', 'crash'],
]);

type Actions = Readonly<Record<string, z.ZodType>>;
type Step = Readonly<Record<string, Tree>>;

/** Returns the error message for an unknown key of a step. */
export function describeUnknownStepKey(
  key: string,
  step: Step,
  known: readonly string[],
  trigger: ExclusiveKeys,
  actions: Actions,
): string {
  const action: ExclusiveKeys = { what: 'action', keys: Object.keys(actions), atLeast: 1 };
  const lacks = ({ keys }: ExclusiveKeys) => !keys.some((each) => each in step);
  const insideOf = action.keys.filter((name) => keysIn(actions[name]!).includes(key));
  const home = insideOf.find((name) => name in step);
  if (home !== undefined) {
    const example = `${home}: { ${keysIn(actions[home]!)[0]!}: ..., ${key}: ... }`;
    return `unknown key ${quoteInput(key)}, it belongs inside \`${home}\`: ${example}`;
  }
  if (key === 'for' && 'crash' in step)
    return 'unknown key "for", did you mean crash: { nodes: ..., restartAfter: ... }?';
  const alias = ALIASES.get(key);
  if (alias !== undefined) return `unknown action ${quoteInput(key)}, did you mean ${alias}?`;
  if (lacks(trigger) && nearestWord(key, trigger.keys) !== undefined) {
    return describeUnknownKey(key, known, trigger);
  }
  // If the unknown key's value is a node, a list of nodes or a map, the user probably meant an
  // action such as `crash`, so suggest only actions.
  if (isActionLike(step[key])) return describeUnknownKey(key, action.keys, action);
  if (insideOf.length > 0) {
    return `unknown key ${quoteInput(key)}, valid only inside ${insideOf.join(', ')}`;
  }
  return describeUnknownKey(key, known, [trigger, action].find(lacks));
}

function keysIn(schema: z.ZodType): string[] {
  const forms = schema instanceof z.ZodUnion ? schema.options : [schema];
  return forms.flatMap((form) => (form instanceof z.ZodObject ? Object.keys(form.shape) : []));
}

function isActionLike(value: Tree): boolean {
  if (isLeaf(value)) return parseAddress(value()) !== undefined;
  if (Array.isArray(value)) return (value as readonly Tree[]).every(isActionLike);
  return value !== undefined;
}
