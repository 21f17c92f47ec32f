import { Redis } from 'ioredis';
import { LOOPBACK } from './real-nodes';

/** Sends one Redis command to a local node. */
export async function call(port: number, name: string, ...args: string[]): Promise<unknown> {
  const client = new Redis(port, LOOPBACK);
  try {
    return await client.call(name, ...args);
  } finally {
    client.disconnect();
  }
}

/** Polls until a condition holds. Relies on the test's timeout if it never does. */
export async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await new Promise((resolve) => setTimeout(resolve, 20));
}
