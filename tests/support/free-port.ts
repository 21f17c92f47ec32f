import { once } from 'node:events';
import { createServer } from 'node:net';

/** Returns an unused local port. */
export async function freePort(): Promise<number> {
  return (await portIfFree(0))!;
}

/**
 * Returns the first of `count` consecutive unused ports.
 * @param offset if given, the ports that are this much higher are unused too
 */
export async function freePorts(count: number, offset = 0): Promise<number> {
  const first = await freePort();
  for (let port = first; port < first + count; port++) {
    for (const each of [port, port + offset])
      if ((await portIfFree(each)) === undefined) return freePorts(count, offset);
  }
  return first;
}

/** @param wanted the port to try, or 0 for any free port */
async function portIfFree(wanted: number): Promise<number | undefined> {
  const server = createServer();
  try {
    await once(server.listen(wanted, 'localhost'), 'listening');
  } catch {
    return undefined;
  }
  const { port } = server.address() as { readonly port: number };
  await new Promise((resolve) => server.close(resolve));
  return port;
}
