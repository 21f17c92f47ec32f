import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** The default `maxclients` of Redis. */
const CLIENTS_MAX = 10_000;
/**
 * Fraction of the file descriptor limit that clients may use. The same fraction is reserved for new
 * connections not yet identified as a client or a peer, and the rest for files and peers.
 */
const DESCRIPTOR_SHARE = 0.4;

/**
 * Returns the maximum number of concurrent clients. It stays well below the file descriptor limit,
 * because a node stops if it cannot open its data files.
 */
export function maxClientConnections(): number {
  const files = openFilesLimit();
  return files > 0 ? Math.min(CLIENTS_MAX, Math.floor(files * DESCRIPTOR_SHARE)) : CLIENTS_MAX;
}

/** `process.report` has the limit too, but makes blocking DNS lookups for every open socket. */
function openFilesLimit(): number {
  try {
    return Number(/^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1]);
  } catch {
    return Number(spawnSync('/bin/sh', ['-c', 'ulimit -n'], { encoding: 'utf8' }).stdout);
  }
}
