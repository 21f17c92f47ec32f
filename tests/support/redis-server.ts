import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { LOOPBACK } from './real-nodes';

/** Starts a real redis-server without persistence, and waits until it accepts connections. */
export async function startRedis(port: number): Promise<ChildProcess> {
  const server = spawn('redis-server', ['--bind', LOOPBACK, '--port', String(port), '--save', '']);
  await once(server, 'spawn').catch(() => {
    throw new Error('This test needs redis-server 7 on the PATH. Debian packages it.');
  });
  for await (const chunk of server.stdout.iterator({ destroyOnReturn: false }))
    if (String(chunk).includes('Ready to accept')) return server;
  throw new Error('redis-server exited');
}
