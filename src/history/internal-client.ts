/** Tells the requests that a node makes for itself from those of clients. */

/** Must equal the offset of the client IDs in node/store/atomic/fast-path.ts. */
const FIRST_INTERNAL_CLIENT = 0x8000_0000;

/** Whether a client ID belongs to the reads and puts with which an atomic store executes commands. */
export function isInternalClient(client: number): boolean {
  return client >= FIRST_INTERNAL_CLIENT;
}
