/** Adds `--no-faults` to the arguments of `search`, unless they choose its faults or name a saved one. */
export function asWritten(args: readonly string[]): string[] {
  const isChosen = args.some((each) => /^--(faults|fault-kinds|beyond|merge|resume)\b/.test(each));
  return isChosen ? [...args] : [...args, '--no-faults'];
}
