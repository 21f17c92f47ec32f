import { InputError } from '../../../common/input-error';
import type { Path } from '../../schema/core/tree';

/**
 * Parses a path such as `cluster.membership` or `faults[0].at`.
 * @throws InputError if the text is not a path
 */
export function parsePath(text: string): Path {
  if (!/^[a-z]+(?:\.[a-z]+|\[[0-9]{1,6}\])*$/i.test(text)) {
    const example = 'expected a key path such as cluster.membership.fail or faults[0].at';
    throw new InputError('--vary', `cannot be ${JSON.stringify(text)}: ${example}`);
  }
  const parts = text.match(/[a-z]+|[0-9]+/gi) ?? [];
  return parts.map((part) => (/^[0-9]/.test(part) ? Number(part) : part));
}
