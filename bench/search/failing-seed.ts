/** Reads the report of a search. An excused check also has a "first seed", but no comma after its name. */
export function firstFailingSeed(report: string): string | undefined {
  return /, in [^:]* \(first seed: (\d+)/.exec(report.replace(/\s+/g, ' '))?.[1];
}
