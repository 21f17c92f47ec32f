/**
 * Replaces a method, which may be private, with a wrapper around the original.
 * `jest.restoreAllMocks` restores it.
 */
export function patchMethod(
  { prototype }: { readonly prototype: object },
  method: string,
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- methods are private
  other: (original: (...args: any[]) => any) => (this: any, ...args: any[]) => unknown,
): void {
  const methods = prototype as Record<string, (...args: unknown[]) => unknown>;
  const original = methods[method]!;
  jest.spyOn(methods, method).mockImplementation(other(original) as never);
}
