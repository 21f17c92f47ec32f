/** The engine's `WebAssembly`, whose promises are replaced by those of the process. */

import { realm } from '../current-realm';
import { unsupportedApi } from '../unsupported';

type Class = new (...args: unknown[]) => object;

const NAMES =
  'Module Instance Memory Table Global Tag Exception CompileError LinkError RuntimeError validate';

const native = realm.natives.WebAssembly as Record<string, Class>;
const compile = (bytes: unknown) => new native['Module']!(bytes);

function instantiate(source: unknown, imports: unknown): object {
  if (source instanceof native['Module']!) return new native['Instance']!(source, imports);
  const module = compile(source);
  return { module, instance: instantiate(module, imports) };
}

export const WebAssembly = {
  ...Object.fromEntries(NAMES.split(' ').map((name) => [name, native[name]])),
  compile: (bytes: unknown) => Promise.resolve(bytes).then(compile),
  instantiate: (source: unknown, imports: unknown) =>
    Promise.resolve().then(() => instantiate(source, imports)),
  compileStreaming: unsupportedApi('WebAssembly.compileStreaming'),
  instantiateStreaming: unsupportedApi('WebAssembly.instantiateStreaming'),
};
