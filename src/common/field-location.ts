/**
 * Locations of invalid values. A location has both a text for error messages and a structured path,
 * so that a file reader can map an error back to a line and column.
 */

/** A value nested inside an input. */
export interface FieldLocation {
  /** The location as messages print it: `store.readQuorum`, `faults, crash at 5s: at`. */
  readonly text: string;
  /** Keys and list indexes that lead to the value: `['store', 'readQuorum']`, `['faults', 2]`. */
  readonly path: readonly (string | number)[];
  /**
   * The trailing part of `text` that `path` does not cover, such as the field name `at`. May be
   * empty.
   */
  readonly detail: string;
}

/**
 * The location of an error. A plain string names a top-level field or a whole input, such as a flag
 * or a file.
 */
export type ErrorLocation = string | FieldLocation;

export function toFieldLocation(location: ErrorLocation): FieldLocation {
  return typeof location === 'string' ? { text: location, path: [location], detail: '' } : location;
}

/** Locates a nested field or list element: `store.hints`, `expect[0]`. */
export function fieldAt(parent: ErrorLocation, ...keys: FieldLocation['path']): FieldLocation {
  const { text, path, detail } = toFieldLocation(parent);
  const suffix = keys.map((key) => (typeof key === 'number' ? `[${key}]` : `.${key}`)).join('');
  return detail === ''
    ? { text: text + suffix, path: [...path, ...keys], detail }
    : { text: text + suffix, path, detail: detail + suffix };
}

/** Appends a label to a location's text without extending its path, as in `later: node`. */
export function withDetail(location: ErrorLocation, label: string): FieldLocation {
  const { text, path, detail } = toFieldLocation(location);
  return { text: `${text}: ${label}`, path, detail: detail === '' ? label : `${detail}: ${label}` };
}

/**
 * Locates a list element that messages refer to by id: `faults, crash at 5s`. Without an index, the
 * path stops at the list and the id becomes the detail.
 */
export function itemAt(list: ErrorLocation, id: string, index?: number): FieldLocation {
  const { text, path } = toFieldLocation(list);
  return index === undefined
    ? { text: `${text}, ${id}`, path, detail: id }
    : { text: `${text}, ${id}`, path: [...path, index], detail: '' };
}
