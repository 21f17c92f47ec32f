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

function rounded(value: number): number {
  return Number(value.toPrecision(DIGITS));
}
