/**
 * Yields to the event loop so that signals are handled, and waits for stdout to drain if it is
 * full.
 */
export function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => {
    const isFull = process.stdout.writableNeedDrain && !process.stdout.destroyed;
    if (!isFull) {
      setImmediate(resolve);
      return;
    }
    const resume = () => {
      process.stdout.off('drain', resume).off('close', resume);
      resolve();
    };
    process.stdout.on('drain', resume).on('close', resume);
  });
}
