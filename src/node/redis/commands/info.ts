/** The content of an INFO reply: fields grouped by section. */
export type Info = Readonly<Record<string, Readonly<Record<string, string | number>>>>;

/**
 * Merges several INFO replies section by section. If a field occurs more than once, the last value
 * wins.
 */
export function mergeInfo(...infos: readonly Info[]): Info {
  const names = new Set(infos.flatMap((info) => Object.keys(info)));
  return Object.fromEntries(
    [...names].map((name) => [
      name,
      Object.assign({}, ...infos.map((info) => info[name])) as Info[string],
    ]),
  );
}
