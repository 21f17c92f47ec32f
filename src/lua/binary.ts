/** Reads the Lua engine's WebAssembly module. In a browser, `binary.browser.ts` replaces this file. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const FILE = 'vendor/lua-redis-wasm/redis_lua.wasm';

export function readLuaBinary(): Uint8Array {
  const fromBundle = join(__dirname, '..', FILE);
  const fromSource = join(__dirname, '../..', FILE);
  return readFileSync(existsSync(fromSource) && !existsSync(fromBundle) ? fromSource : fromBundle);
}
