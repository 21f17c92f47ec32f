import { escapeCodeUnit } from '../../common/input-error';

/**
 * Formats JSON that is safe to print to a terminal. `JSON.stringify` escapes only some control
 * characters.
 */
export function formatJson(value: unknown): string {
  return JSON.stringify(value, null, 2).replace(
    /[^\P{Cc}\n]|[\p{Zl}\p{Zp}\p{Bidi_Control}]/gu,
    escapeCodeUnit,
  );
}
