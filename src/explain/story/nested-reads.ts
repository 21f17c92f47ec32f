/**
 * Finds the nested fields that a property reads. It replaces them with accessors for a moment,
 * because a proxy would change an object's identity and hide its private fields.
 */

export function isObject(value: unknown): value is object {
  return Object.prototype.toString.call(value) === '[object Object]';
}

export class NestedReads {
  /** The paths that were read, without those that have a field that was read. */
  private readonly leaves = new Set<string>();
  private readonly inner = new Set<string>();
  private readonly originals = new Map<object, PropertyDescriptorMap>();

  /** Notes a read of `path`, and watches the fields of its value. */
  watch(value: unknown, path: string): void {
    if (!this.inner.has(path)) this.leaves.add(path);
    if (!isObject(value) || this.originals.has(value)) return;
    const fields = Object.entries(Object.getOwnPropertyDescriptors(value)).filter(
      ([, { configurable, writable }]) => configurable === true && writable === true,
    );
    this.originals.set(value, Object.fromEntries(fields));
    for (const [key, field] of fields)
      Object.defineProperty(value, key, {
        get: (): unknown => {
          this.inner.add(path);
          this.leaves.delete(path);
          this.watch(field.value, `${path}.${key}`);
          return field.value;
        },
        set: (each) => (field.value = each as unknown),
      });
  }

  /** Restores the objects, and returns the innermost paths that were read. */
  finish(): string[] {
    for (const [object, fields] of this.originals) Object.defineProperties(object, fields);
    return [...this.leaves];
  }
}
