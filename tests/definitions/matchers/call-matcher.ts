import '../../../src/jest';

/** Returns a matcher's message, or undefined if it passes. An invalid argument throws. */
export function failureOf(
  run: object,
  isNot: boolean,
  name: string,
  args: readonly unknown[],
): string | undefined {
  const assertion = isNot ? expect(run).not : expect(run);
  try {
    (Reflect.get(assertion, name) as (...all: unknown[]) => void)(...args);
    return undefined;
  } catch (error) {
    if ('matcherResult' in (error as object)) return (error as Error).message;
    throw error;
  }
}
