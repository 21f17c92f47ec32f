/** The default `maxclients` of Redis. */
const CLIENTS_MAX = 10_000;
/**
 * Fraction of the file descriptor limit that clients may use. Connections that are not yet
 * identified get an equal share, and the rest is for files and peers.
 */
const DESCRIPTOR_SHARE = 0.4;

/**
 * The maximum number of concurrent clients. Each uses a file descriptor, and a node that cannot
 * open its own files stops.
 */
export function maxClientConnections(): number {
  const report = process.report.getReport() as {
    readonly userLimits?: { readonly open_files?: { readonly soft: number | 'unlimited' } };
  };
  const files = Number(report.userLimits?.open_files?.soft);
  return files > 0 ? Math.min(CLIENTS_MAX, Math.floor(files * DESCRIPTOR_SHARE)) : CLIENTS_MAX;
}
