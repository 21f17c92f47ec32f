/**
 * Maps stack traces of evaluated code, whose source maps test runners and browsers ignore. Callers
 * map a stack when they read it, because `Error.prepareStackTrace` belongs to the test runner.
 */

/** For the URL of each evaluated script, formats a position as `file:line:column` in its source. */
export const sourceMaps = new Map<string, (line: number, column: number) => string>();

export function mapStack(stack: string): string {
  return stack.replace(
    /(file:\S+):(\d+):(\d+)/g,
    (position, url: string, line, column) =>
      sourceMaps.get(url)?.(Number(line), Number(column)) ?? position,
  );
}

/** Maps the stack of an error that is about to leave ringsim. */
export function mapStackOf(thrown: unknown): void {
  const { stack } = Object(thrown) as Error;
  if (typeof stack === 'string') Reflect.set(thrown as Error, 'stack', mapStack(stack));
}
