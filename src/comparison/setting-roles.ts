/** Decides which varied setting is the x axis, which gives the lines, and which give the panels. */

import { scaleLinear, scaleLog } from 'd3-scale';
import { parsePercentage, parseRate, parseSize, parseTime } from '../common/quantities';

export interface Setting {
  readonly name: string;
  /** The position of the setting's value in a row's `values`. */
  readonly index: number;
  readonly values: readonly string[];
}

export interface SettingRoles {
  readonly x: Setting;
  readonly lines: Setting | undefined;
  readonly panels: readonly Setting[];
  /** The other settings, which have only one value. */
  readonly fixed: readonly Setting[];
}

/** The settings that are limited to some variants share this column. */
export const LIMITED_COLUMN = 'setting';

/** An axis is logarithmic if its largest value is at least this many times its smallest. */
const LOG_RATIO = 16;

/**
 * The x axis is the column of limited settings, or else the first numeric setting. Lines go to a
 * setting with names, if there is one.
 */
export function assignRoles(settings: readonly Setting[]): SettingRoles {
  const varied = settings.filter(({ values }) => values.length > 1);
  const isNumeric = (setting: Setting) => numbersOf(setting) !== undefined;
  const limited = varied.find(({ name }) => name === LIMITED_COLUMN);
  const x = limited ?? varied.find(isNumeric) ?? varied[0] ?? settings[0]!;
  const others = varied.filter((setting) => setting !== x);
  const lines = others.find((setting) => !isNumeric(setting)) ?? others[0];
  return {
    x,
    lines,
    panels: others.filter((setting) => setting !== lines),
    fixed: settings.filter((setting) => setting !== x && !varied.includes(setting)),
  };
}

export interface Axis {
  readonly title: string;
  readonly isContinuous: boolean;
  /** Each value with its position from 0 to 100, from left to right. */
  readonly ticks: readonly { readonly at: number; readonly text: string }[];
}

export function axisOf(setting: Setting): Axis {
  const { name, values } = setting;
  const numbers = numbersOf(setting);
  if (numbers === undefined) {
    const ticks = values.map((text, i) => ({ text, at: (100 * (i + 0.5)) / values.length }));
    return { title: name, isContinuous: false, ticks };
  }
  const low = Math.min(...numbers);
  const high = Math.max(...numbers);
  const isLog = low > 0 && high >= LOG_RATIO * low && numbers.length > 2;
  const at = (isLog ? scaleLog : scaleLinear)([low, high], [0, 100]);
  const ticks = values.map((text, i) => ({ text, at: at(numbers[i]!) }));
  const title = isLog ? `${name} (log scale)` : name;
  return { title, isContinuous: true, ticks: ticks.sort((a, b) => a.at - b.at) };
}

/** Returns the values as numbers of one unit, or undefined if they are not such numbers. */
function numbersOf({ values }: Setting): number[] | undefined {
  for (const parse of PARSERS) {
    const numbers = values.map((text) => (text === '0' ? 0 : (parse(text) ?? NaN)));
    if (numbers.every(Number.isFinite)) return numbers;
  }
  return undefined;
}

const PARSERS: readonly ((text: string) => number | undefined)[] = [
  (text) => parsePercentage(text) ?? parseSize(text) ?? Number(text),
  ...(['micros', 'ticks'] as const).flatMap((unit) => {
    const lengthOf = (time: Partial<Record<typeof unit, number>> | undefined) => time?.[unit];
    return [
      (text: string) => lengthOf(parseTime(text)),
      (text: string) => {
        const rate = parseRate(text);
        return rate && rate.count / (lengthOf(rate.per) ?? NaN);
      },
    ];
  }),
];
