/** The zone of a node, which is fixed once the node has joined. */

/** Leaves out the key of a missing zone, because recordings distinguish that from undefined. */
export function withZone(zone: string | undefined): { readonly zone?: string } {
  return zone === undefined ? {} : { zone };
}

/** Explains why a node cannot start with another zone than the one that it joined with. */
export function describeZoneChange(
  id: string,
  recorded: string | undefined,
  given: string | undefined,
): string {
  const flag = (zone?: string) => (zone === undefined ? 'without --zone' : `with --zone ${zone}`);
  return `${id} joined the cluster ${flag(recorded)}, so it cannot start ${flag(given)}. To change its zone, run "owners remove", stop it, start it with an empty data directory and --spare, and run "owners add".`;
}
