/**
 * The model of one key of an atomic store with TTLs and every kind of change.
 *
 * A client does not know when within its call, or by which node's clock, a time was read. All times
 * are therefore ranges. A key disappears through an optional `expire` operation, which cannot come
 * before its expiry time, and no operation may find the key after that time.
 */

import type { Change, ChangeResult } from '../../../hash-table/data/change';
import type { Model } from '../model';
import { compute } from './arithmetic';

/** The earliest and the latest possible value of a wall-clock time. */
export type TimeRange = readonly [number, number];

export const NEVER: TimeRange = [Infinity, Infinity];

type State = readonly [value: string, expiry: TimeRange] | null;

export type ExpiringInput =
  | {
      readonly type: 'change';
      readonly change: Change;
      /** The expiry time that the change sets; undefined if it keeps the key's. */
      readonly expiry: TimeRange | undefined;
      /** The lowest time that the operation can have read. */
      readonly now: number;
      /** Whether the expiry time that the change sets may already have passed. */
      readonly mayBePast?: boolean;
      /** Set to the key if the operation can change it only in a round of consensus. */
      readonly roundKey: string | undefined;
    }
  /** Invoke it, with an unknown outcome, once some clock can have reached the start of `expiry`. */
  | { readonly type: 'expire'; readonly expiry: TimeRange };

/** The parts of the result that the client saw. */
export type ExpiringOutput = Pick<ChangeResult, 'status'> & Partial<ChangeResult>;

/** Whether any coordinator has proposed to replace one value of a key with another. */
export type WasProposed = (key: string, before?: string, after?: string) => boolean;

/**
 * @param wasProposed rules out effects that never existed. Without it, the search would have to try
 * all orders of the appends and increments whose outcome is unknown.
 */
export function expiringModel(
  wasProposed: WasProposed,
): Model<State, ExpiringInput, ExpiringOutput> {
  return {
    initial: null,
    step(state, input, output) {
      const [value, expiry = NEVER] = state ?? [];
      if (input.type === 'expire')
        return expiry[0] === input.expiry[0] && expiry[1] === input.expiry[1] ? null : undefined;
      const { change, now, roundKey } = input;
      const { existed = state !== null, previous, status = 'applied', number } = output ?? {};
      if (now >= expiry[1] || existed !== (state !== null)) return undefined;
      if (previous !== undefined && previous !== (value ?? '')) return undefined;
      const newExpiry = input.expiry ?? expiry;
      if (!mayBe(status !== 'unmet', change, state, newExpiry)) return undefined;
      if (status === 'unmet') return state;
      const result = compute(change, value);
      const after = result.value;
      // `tokensNeverFall` checks tokens, which replace the number.
      const computed = change.returns === 'token' ? '' : result.number;
      if (result.status !== status || computed !== (number ?? computed)) return undefined;
      if (status !== 'applied') return state;
      if (after === value && (after === undefined || newExpiry === expiry)) return state;
      // A change whose expiry time has passed proposes no value.
      const isPossible =
        roundKey === undefined ||
        wasProposed(roundKey, value, after) ||
        (change.expiry === 'at' && wasProposed(roundKey, value));
      // If the key is also missing, the change does nothing and needs no round.
      if (!isPossible) return state === null && input.mayBePast === true ? null : undefined;
      return after === undefined ? null : [after, newExpiry];
    },
    isReadOnly: (input, output) =>
      input.type === 'change' &&
      ((output?.status ?? 'applied') !== 'applied' ||
        (input.change.action === 'keep' && input.expiry === undefined)),
  };
}

/** Whether the condition of a change can be met, or with `isMet` false, whether it can be unmet. */
function mayBe(isMet: boolean, change: Change, state: State, newExpiry: TimeRange): boolean {
  const { condition, expected } = change;
  if (state === null) return isMet === (condition === 'always' || condition === 'absent');
  const [value, expiry] = state;
  const hasTtl = expiry[0] < Infinity;
  const mayBeLater = (a: TimeRange, b: TimeRange) => (isMet ? a[1] > b[0] : a[0] <= b[1]);
  switch (condition) {
    case 'always':
    case 'present':
      return isMet;
    case 'absent':
      return !isMet;
    case 'equal':
      return isMet === (value === expected);
    case 'no ttl':
      return isMet !== hasTtl;
    case 'has ttl':
      return isMet === hasTtl;
    case 'later':
      return mayBeLater(newExpiry, expiry);
    case 'earlier':
      return mayBeLater(expiry, newExpiry);
    case 'has later ttl':
      return hasTtl ? mayBeLater(expiry, newExpiry) : !isMet;
  }
}
