/** `localeCompare` for ASCII text, and changes of case, as in English on any machine. */

import { refuseFeature, rejectApi } from '../unsupported';

/** Unicode's default order. Letters that differ only in case have the same rank. */
const ORDER = '\t\n\v\f\r _-,;:!?.\'"()[]{}@*/\\&#%`^+<=>|~$0123456789abcdefghijklmnopqrstuvwxyz';

export function localeCompare(
  text: string,
  other: unknown,
  locale: string | string[] = 'en',
  { numeric = false, sensitivity = 'variant', ...rest }: Intl.CollatorOptions = {},
): number {
  const texts = [text, String(other)];
  const [problem] = [
    ...(/^(en(-US|-GB)?(,|$)|$)/i.test(String(locale)) ? [] : [`the locale ${String(locale)}`]),
    ...Object.keys(rest).map((name) => `the option ${name}`),
    ...(/[^\t-\r -~]/.test(texts.join()) ? ['text other than printable ASCII'] : []),
  ];
  if (problem) refuseFeature(`localeCompare with ${problem} is not available in the simulation`);
  const heedsCase = sensitivity === 'variant' || sensitivity === 'case';
  const [a, b] = texts.map((each) => sortKey(each, numeric, heedsCase)) as [string, string];
  return Number(a > b) - Number(a < b);
}

/** The ranks of all characters come first, so case only breaks a tie. */
function sortKey(text: string, isNumeric: boolean, heedsCase: boolean): string {
  const rankOf = (unit: string) => String.fromCharCode(1 + ORDER.indexOf(unit.toLowerCase()));
  const ranks = text.replace(isNumeric ? /0*(\d+)|()\D/g : /()[^]/g, (unit, digits?: string) =>
    digits ? rankOf('0') + String.fromCharCode(digits.length) + digits : rankOf(unit),
  );
  const cases = text.replace(/[^a-z]/gi, '').replace(/./g, (letter) => (letter < 'a' ? '1' : '0'));
  return `${ranks}\0${heedsCase ? cases : ''}`;
}

/** English has no rules of its own for letter case. */
export function changeCase(text: string, method: string, locale: unknown = 'en'): string {
  if (!/^en\b/.test(String(locale))) rejectApi(`${method} with the locale ${String(locale)}`);
  return method === 'toLocaleLowerCase' ? text.toLowerCase() : text.toUpperCase();
}
