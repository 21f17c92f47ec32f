/**
 * Locations of invalid values. A location has both a text for error messages and a structured path,
 * so that a file reader can map an error back to a line and column.
 */

/** The location of a value inside an input, such as one field of a scenario. */
export interface FieldLocation {
  /** The location as messages print it: `store.readQuorum`, `faults, crash at 5s: at`. */
  readonly text: string;
  /** Keys and list indexes that lead to the value: `['store', 'readQuorum']`, `['faults', 2]`. */
  readonly path: readonly (string | number)[];
  /**
   * The end of `text` that has no counterpart in `path`, such as `at` in `faults, crash at 5s: at`.
   * It is empty if `path` describes the whole location.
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

/**
 * Returns the location of a field or list element inside `parent`, such as `store.hints` or
 * `expect[0]`.
 */
export function fieldAt(parent: ErrorLocation, ...keys: FieldLocation['path']): FieldLocation {
  const { text, path, detail } = toFieldLocation(parent);
  const suffix = keys.map((key) => (typeof key === 'number' ? `[${key}]` : `.${key}`)).join('');
  return detail === ''
    ? { text: text + suffix, path: [...path, ...keys], detail }
    : { text: text + suffix, path, detail: detail + suffix };
}

/** Returns the location with `: label` appended to its text. The structured path is unchanged. */
export function withDetail(location: ErrorLocation, label: string): FieldLocation {
  const { text, path, detail } = toFieldLocation(location);
  return { text: `${text}: ${label}`, path, detail: detail === '' ? label : `${detail}: ${label}` };
}

/**
 * Returns the location of a list element that error messages identify by its id, such as `faults,
 * crash at 5s`. If `index` is omitted, the structured path points to the list itself.
 */
export function itemAt(list: ErrorLocation, id: string, index?: number): FieldLocation {
  const { text, path } = toFieldLocation(list);
  return index === undefined
    ? { text: `${text}, ${id}`, path, detail: id }
    : { text: `${text}, ${id}`, path: [...path, index], detail: '' };
}
