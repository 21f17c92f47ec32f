/** Reads the Lua engine's WebAssembly module. In a browser, `binary.browser.ts` replaces this file. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const FILE = 'lua/redis_lua.wasm';

export function readLuaBinary(): Uint8Array {
  const fromBundle = join(__dirname, '../dist', FILE);
  const fromSource = join(__dirname, '../../dist', FILE);
  const path = [fromBundle, fromSource].find((each) => existsSync(each));
  if (path === undefined)
    throw new Error(`dist/${FILE} is missing; run make, or install ringsim again`);
  return readFileSync(path);
}
