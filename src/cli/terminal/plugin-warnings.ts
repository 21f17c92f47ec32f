import { escapeControlCharacters } from '../../common/input-error';
import { findSourceLocation } from '../../run/async/user-code-error';
import { warn } from './terminal';

/** Every run reloads its plug-ins, so each would repeat the warnings of the first. */
const warnedLocations = new Set<string>();

/** Prints warnings about a plug-in, once for each field and source location. */
export function printWarnings(origin: string, warnings: readonly Error[]): void {
  for (const warning of warnings) {
    const location = findSourceLocation(warning);
    const id = `${origin} ${warning.message.split(/[ []/)[0]!}${location}`;
    if (warnedLocations.has(id)) continue;
    warnedLocations.add(id);
    warn(escapeControlCharacters(`${origin}: warning: ${warning.message}${location}`));
  }
}
