/** The module `events`: the package of that name, and the helpers that Node.js added later. */

import { EventEmitter } from 'events';
import { abortable, type AbortSignal, type EventTarget } from './abort';
import { unsupportedApi } from './unsupported';

function once(
  source: EventEmitter | EventTarget,
  name: string,
  options?: { signal?: AbortSignal },
): Promise<unknown> {
  return abortable(options?.signal, (resolve, reject) => {
    const listener = (...args: unknown[]) => {
      resolve(args);
    };
    if ('on' in source) {
      source.on(name, listener);
      if (name !== 'error') source.on('error', reject);
      return () => source.off(name, listener).off('error', reject);
    }
    source.addEventListener(name, listener);
    return () => {
      source.removeEventListener(name, listener);
    };
  });
}

export const events = Object.assign(EventEmitter, {
  once,
  on: unsupportedApi('events.on'),
  setMaxListeners: () => undefined,
});
