/** Decodes `changed` events. Their text is stored and fingerprinted, so its format is fixed. */

import type { EventView } from '../host/base/events';

export type Change =
  | { readonly kind: 'clock'; readonly stepTicks?: number; readonly driftPpm?: number }
  | {
      readonly kind: 'disk';
      readonly full?: boolean;
      readonly rot?: string;
      readonly slowTicks?: number;
      readonly slowSyncTicks?: number;
    }
  | { readonly kind: 'backup' | 'restore' | 'other' };

export function decodeChange({ data: { text } }: EventView<'changed'>): Change {
  if (text === 'backup taken') return { kind: 'backup' };
  if (text === 'backup restored') return { kind: 'restore' };
  const [kind] = text.split(' ', 1);
  if (kind !== 'clock' && kind !== 'disk') return { kind: 'other' };
  return { kind, ...(JSON.parse(text.slice(kind.length)) as object) };
}
