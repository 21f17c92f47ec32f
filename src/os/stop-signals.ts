/**
 * A signal to a process group can arrive twice, because launchers such as npm also forward it. A
 * repeat within this time is not a second request.
 */
export const DUPLICATE_SIGNAL_MS = 500;

/** Calls `stop` on the first of the signals. Repeating a signal later kills the process. */
export function onStopSignal(signals: readonly NodeJS.Signals[], stop: () => void): void {
  let isStopping = false;
  for (const signal of signals) {
    const listener = () => {
      setTimeout(() => process.off(signal, listener), DUPLICATE_SIGNAL_MS).unref();
      if (isStopping) return;
      isStopping = true;
      stop();
    };
    process.on(signal, listener);
  }
}
