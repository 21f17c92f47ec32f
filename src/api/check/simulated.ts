/** `ringsim/check` as simulated programs see it. */

import type * as Check from '.';
import { APPS_EPOCH_MS, type SourceSite } from '../../runtime/process-types';
import type { Assertion } from '../../runtime/services';
import { link } from '../../runtime/modules/link';
import { DEFAULT_TIME, eventually as repeat, millisecondsOf } from './eventually';
import { createRecorder } from './recorder';

export const eventually: typeof Check.eventually = (check, time) => {
  const limitMs = millisecondsOf(time ?? DEFAULT_TIME);
  link.callHost(() => {
    if (limitMs !== undefined) link.services.waits(limitMs);
  });
  const attempt = () => {
    const result = check();
    // An assertion can fail in the listener of a socket that was opened earlier.
    if (result instanceof Promise) result.catch(link.excuse);
    return result;
  };
  const attempts = () => repeat(typeof check === 'function' ? attempt : check, time);
  return link.asserting(() => link.expectingFailures(attempts), isAssertionError);
};

/** A client may also use `eventually` to retry a request, and catch that request's last error. */
function isAssertionError(error: unknown): boolean {
  const thrown = Object(error) as Partial<Error>;
  return thrown.name === 'AssertionError' || 'matcherResult' in thrown;
}

export const always: typeof Check.always = (condition: unknown, name) => {
  report({ assertion: 'always', name, holds: isTrue('always', condition) });
};

export const sometimes: typeof Check.sometimes = (condition: unknown, name) => {
  report({ assertion: 'sometimes', name, holds: isTrue('sometimes', condition) });
};

export const increasing: typeof Check.increasing = (name, value: unknown) => {
  if (typeof value === 'bigint' || (typeof value === 'number' && !Number.isNaN(value)))
    report({ assertion: 'increasing', name, value });
  else link.unsupported('increasing(name, value) needs a number or a bigint as its value');
};

export const exclusively: typeof Check.exclusively = async (name, work) => {
  const site = link.site();
  if (typeof work !== 'function') link.unsupported('exclusively(name, work) needs a function');
  report({ assertion: 'exclusively', name }, site);
  try {
    return await work();
  } finally {
    report({ assertion: 'release', name }, site);
  }
};

export const withFaults: typeof Check.withFaults = async (work) => {
  const site = link.site();
  if (typeof work !== 'function') link.unsupported('withFaults(work) needs a function');
  await changeFaults('entered', site);
  try {
    return await work();
  } finally {
    await changeFaults('left', site);
  }
};

export const inject: typeof Check.inject = (step: unknown) =>
  untilDone(link.services.inject.bind(link.services, JSON.stringify(step ?? null), link.site()));

function changeFaults(phase: 'entered' | 'left', site: SourceSite | undefined): Promise<void> {
  return untilDone(link.services.faults.bind(link.services, phase, site));
}

/** Calls the simulator, and keeps the process alive until it calls back. */
function untilDone(call: (done: () => void) => void): Promise<void> {
  const release = link.keepAlive();
  return new Promise((resolve) => {
    const done = link.asTurn(() => {
      release();
      resolve();
    });
    link.callHost(() => {
      call(done);
    });
  });
}

export const linearizable: typeof Check.linearizable = (model) => {
  const site = link.site();
  link.callHost(() => {
    link.services.beginHistory(site);
  });
  return createRecorder(
    model,
    () => Date.now() - APPS_EPOCH_MS,
    ({ verdict, detail }) => {
      report({ assertion: 'linearizable', name: '', holds: verdict !== 'fail', detail }, site);
    },
  );
};

/** Rejects the mistakes that would make an assertion hold every time. */
function isTrue(assertion: string, condition: unknown): boolean {
  if (typeof condition === 'function' || condition instanceof Promise)
    link.unsupported(`${assertion}(condition, name) needs a value; call or await the condition`);
  return Boolean(condition);
}

function report(assertion: Assertion, site: SourceSite | undefined = link.site()): void {
  if (typeof assertion.name !== 'string')
    link.unsupported(`${assertion.assertion}() needs a string as its name`);
  link.callHost(() => {
    link.services.assert(assertion, site);
  });
}
