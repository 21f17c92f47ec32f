let inspector: typeof import('node:inspector') | undefined;

/** Whether a debugger can attach to this thread, as under `node --inspect`. It needs Node.js. */
export function isInspected(): boolean {
  if (!process.features.inspector) return false;
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- it would slow the start of every program
  inspector ??= require('node:inspector') as NonNullable<typeof inspector>;
  return inspector.url() !== undefined;
}
