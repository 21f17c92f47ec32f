/** `ringsim/check` as simulated programs see it. */

import type * as Check from '../../check';
import type { SourceSite } from '../process-types';
import type { Assertion } from '../services';
import { link } from './link';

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
