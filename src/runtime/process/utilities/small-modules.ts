/** The modules of which only a few members work: those that packages use without a need for more. */

import { performance } from '../process';
import { rejectApi, withStandIns } from '../unsupported';

const ignore = () => undefined;

/** The process is a primary without workers, so no event ever occurs. */
export const cluster: object = Object.fromEntries(
  ['on', 'once', 'off', 'addListener', 'removeListener'].map((name) => [name, () => cluster]),
);

export const v8 = {
  startupSnapshot: withStandIns('v8.startupSnapshot', { isBuildingSnapshot: () => false }),
  getHeapSpaceStatistics: () => [],
};

/** Code takes no time, so the event loop is never late, and no garbage is collected. */
export const perfHooks = {
  performance,
  eventLoopUtilization: performance.eventLoopUtilization,
  monitorEventLoopDelay: () =>
    withStandIns('IntervalHistogram', {
      enable: () => true,
      disable: () => true,
      reset: ignore,
      percentile: () => 0,
      count: 0,
      min: 0,
      max: 0,
      mean: 0,
      stddev: 0,
    }),
  PerformanceObserver: class {
    observe({ type, entryTypes = [type] }: { type?: string; entryTypes?: unknown[] }): void {
      if (entryTypes.some((each) => each !== 'gc'))
        rejectApi('PerformanceObserver, except for gc,');
    }
  },
};

const { parse } = require('path-browserify') as { parse: (path: string) => { dir: string } };
const WINDOWS_ROOT = /^([\\/]{2}[^\\/]+[\\/]+[^\\/]+[\\/]?|[a-z]:[\\/]?|[\\/])/i;

/** Archivers look for the roots of Windows on every platform. */
export const win32 = {
  isAbsolute: (path: string) => /^([a-z]:)?[\\/]/i.test(path),
  parse: (path: string) => {
    const root = WINDOWS_ROOT.exec(path)?.[0] ?? '';
    const parts = parse(path.slice(root.length).replaceAll('\\', '/'));
    return { ...parts, root, dir: path.slice(0, root.length + parts.dir.length) };
  },
};
