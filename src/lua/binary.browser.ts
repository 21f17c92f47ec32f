/** The module in Base64. `viewer-html.ts` defines it at the start of the simulator's worker. */
declare const RINGSIM_LUA: string;

export function readLuaBinary(): Uint8Array {
  return Uint8Array.from(atob(RINGSIM_LUA), (byte) => byte.charCodeAt(0));
}
