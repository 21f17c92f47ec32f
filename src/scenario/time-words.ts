/** Lengths of time as a person reads them. */

/** So many digits are said of a time, which its division may blur beyond. */
const DIGITS = 12;
/** From so many seconds on a length is told in whole ones. */
const WHOLE_FROM = 10;

/**
 * `700 ticks`; where a tick has a length `60 s`, `2.5 ms` or `40 us`.
 * @param tickMicros microseconds that a tick stands for, if any
 */
export function ticksInWords(ticks: number, tickMicros: number | undefined): string {
  if (tickMicros === undefined) return `${ticks} tick${ticks === 1 ? '' : 's'}`;
  const micros = ticks * tickMicros;
  if (micros >= 1_000_000) return `${rounded(micros / 1_000_000)} s`;
  return micros >= 1000 ? `${rounded(micros / 1000)} ms` : `${rounded(micros)} us`;
}

/** A length that a run is to have at least: whole seconds where it is long. */
export function lengthInWords(ticks: number, tickMicros: number | undefined): string {
  const seconds = (ticks * (tickMicros ?? 0)) / 1_000_000;
  return seconds >= WHOLE_FROM ? `${Math.ceil(seconds)} s` : ticksInWords(ticks, tickMicros);
}

/**
 * Formats a point in simulated time: `10.072 s` or `250 ms` if ticks have a length, otherwise
 * `tick 150`.
 */
export function momentInWords(tick: number, tickMicros: number | undefined): string {
  if (tickMicros === undefined) return `tick ${tick}`;
  return tick === 0 ? '0 s' : ticksInWords(tick, tickMicros);
}

/** Matches a JSON string, `tick 150` or `700 ticks`. */
const STRING_OR_TICKS = /"(?:[^"\\]|\\.)*"|\btick (\d+)\b|\b(\d+) ticks\b/g;

/**
 * Rewrites every `tick 150` and `700 ticks` in `text` in the scenario's time unit. JSON strings are
 * left alone, so `text` must quote user data such as keys and values.
 */
export function convertTicks(text: string, tickMicros: number | undefined): string {
  return text.replace(STRING_OR_TICKS, (match, tick?: string, ticks?: string) => {
    if (tick !== undefined) return momentInWords(Number(tick), tickMicros);
    return ticks === undefined ? match : ticksInWords(Number(ticks), tickMicros);
  });
}

function rounded(value: number): number {
  return Number(value.toPrecision(DIGITS));
}
