/** The module in hexadecimal. `viewer-html.ts` defines it at the start of the simulator's worker. */
declare const RINGSIM_LUA: string;

export function readLuaBinary(): Uint8Array {
  return Uint8Array.from(RINGSIM_LUA.match(/../g)!, (byte) => parseInt(byte, 16));
}
