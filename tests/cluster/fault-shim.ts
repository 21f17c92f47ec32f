/**
 * A Node.js flag that lets the parent process shift a node's wall clock and slow down its fsyncs, by
 * sending `ShimSettings`.
 */

export interface ShimSettings {
  readonly clockOffsetMs?: number;
  /** A change also applies to the fsyncs that are already waiting. */
  readonly fsyncDelayMs?: number;
}

const SHIM = `
  import fs from 'node:fs';
  const settings = { clockOffsetMs: 0, fsyncDelayMs: 0 };
  const { now } = Date;
  Date.now = () => now() + settings.clockOffsetMs;
  const { fdatasync } = fs;
  fs.fdatasync = (fd, done, since = performance.now()) => {
    if (performance.now() - since >= settings.fsyncDelayMs) fdatasync(fd, done);
    else setTimeout(fs.fdatasync, 10, fd, done, since);
  };
  process.on('message', (changes) => Object.assign(settings, changes));
  // The listener must not keep a stopped node alive.
  process.channel?.unref();
`;

export const FAULT_SHIM_FLAG = `--import=data:text/javascript,${encodeURIComponent(SHIM)}`;
