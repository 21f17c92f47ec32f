import { once } from 'node:events';
import { createServer } from 'node:net';

/** Returns an unused local port. */
export async function freePort(): Promise<number> {
  return (await portIfFree(0))!;
}

/** Returns the first of `count` consecutive unused ports. */
export async function freePorts(count: number): Promise<number> {
  const first = await freePort();
  for (let port = first + 1; port < first + count; port++) {
    if ((await portIfFree(port)) === undefined) return freePorts(count);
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
