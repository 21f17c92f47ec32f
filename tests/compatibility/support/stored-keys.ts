/** What each data directory in `stored` holds. `key3` was deleted. */
export const STORED_KEYS = new Map<string, string | null>([
  ...Array.from({ length: 12 }, (_, i) => [`key${i}`, `value${i}`] as const),
  ['key3', null],
  ['key4', 'changed'],
  ['counter', '41'],
]);
