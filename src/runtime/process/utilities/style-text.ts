/** `util.styleText`. */

import { NODE_API } from '../complete-api';
import { failure, invalidType } from '../node-errors';
import { virtualProcess } from '../process';

type Codes = readonly [open: number | string, close: number];

const ALIASES: Record<string, string> = {
  grey: 'gray',
  blackBright: 'gray',
  bgGrey: 'bgGray',
  bgBlackBright: 'bgGray',
  faint: 'dim',
  crossedout: 'strikethrough',
  crossedOut: 'strikethrough',
  strikeThrough: 'strikethrough',
  conceal: 'hidden',
  swapColors: 'inverse',
  swapcolors: 'inverse',
  doubleUnderline: 'doubleunderline',
};
const NORMAL_INTENSITY = 22;
const DEFAULT_COLOR = 39;

function codesOf(format: string): Codes {
  const [, ...digits] = /^#(.)(.)(.)$/.exec(format) ?? /^#(..)(..)(..)$/.exec(format) ?? [];
  const rgb = digits.map((each) => Number(`0x${each.padEnd(2, each)}`));
  if (rgb.length > 0 && !rgb.includes(NaN)) return [`38;2;${rgb.join(';')}`, DEFAULT_COLOR];
  const colors = NODE_API['util']!.parts!['inspect']!.constants!['colors'] as Record<string, Codes>;
  const codes = colors[ALIASES[format] ?? format];
  if (codes) return codes;
  throw failure(
    'ERR_INVALID_ARG_VALUE',
    `The argument 'format' is invalid. Received '${format}'`,
    TypeError,
  );
}

function resumeAfterNested(text: string, codes: Codes): string {
  const open = `\x1b[${codes[0]}m`;
  const close = `\x1b[${codes[1]}m`;
  // Bold and dim add up, so the nested style must end first.
  const resume = codes[1] === NORMAL_INTENSITY ? close + open : open;
  const isLast = (index: number) => index + close.length === text.length;
  return text.replaceAll(close, (_, index: number) => (isLast(index) ? close : resume));
}

export function styleText(
  format: string | string[],
  text: unknown,
  {
    validateStream = true,
    stream = virtualProcess.stdout,
  }: { validateStream?: boolean; stream?: object } = {},
): string {
  if (typeof text !== 'string') throw invalidType('text', 'string');
  const styles = [format]
    .flat()
    .filter((each) => each !== 'none')
    .map(codesOf);
  const forced = virtualProcess.env['FORCE_COLOR'];
  const hasColors =
    forced === undefined ? Boolean(Reflect.get(stream, 'isTTY')) : /^([123]|true|)$/.test(forced);
  if (validateStream && !hasColors) return text;
  return styles.reduceRight(
    (inner, [open, close]) => `\x1b[${open}m${inner}\x1b[${close}m`,
    styles.reduce(resumeAfterNested, text),
  );
}
