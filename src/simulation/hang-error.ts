/** Stops a run that exceeds a limit on its events or on a handler's time, and so may never end. */
export class HangError extends Error {
  override readonly name = 'HangError';
}
