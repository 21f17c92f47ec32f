/** Ends the page with a message in a browser that is too old. An entry point imports this first. */

/** The most recent built-ins that the viewer and the simulator use, or share with a program. */
const REQUIRED = `Map.prototype.getOrInsert Uint8Array.fromBase64 Error.isError RegExp.escape
  Float16Array Iterator.from Set.prototype.union Promise.withResolvers`.split(/\s+/);

const isPresent = (path: string) =>
  path.split('.').reduce<unknown>((owner, key) => Reflect.get(Object(owner), key), globalThis) !==
  undefined;

const missing = REQUIRED.find((path) => !isPresent(path));
if (missing !== undefined) {
  const message = `This browser is too old for ringsim: it lacks ${missing}. Open the page in a current release of Chrome, Edge, Firefox or Safari.`;
  document.body.textContent = message;
  throw new Error(message);
}

// Without an export, esbuild would treat this file as CommonJS.
export {};
