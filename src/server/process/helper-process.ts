/**
 * A child process for system calls that can hang. In a thread, such a call could not be canceled,
 * would take a place in libuv's pool from the disk, and would keep Node.js from exiting.
 */

import { type ChildProcess, type Serializable, spawn } from 'node:child_process';

/** How long a helper may keep working after its parent has exited. */
const ORPHAN_MS_MAX = 1000;

/** A service manager signals every process, but the parent needs its helpers while it stops. */
const MESSAGE_LOOP = `
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});
const endSoon = () => setTimeout(() => process.kill(process.pid, 'SIGKILL'), ${ORPHAN_MS_MAX}).unref();
if (process.connected) process.on('disconnect', endSoon);
else endSoon();
process.on('message', async ([id, request]) => process.send([id, await answer(request)], () => {}));`;

export interface HelperOptions {
  readonly nodeFlags?: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** Descriptors to share. The helper has them from `FIRST_SHARED_FD` on. */
  readonly descriptors?: readonly number[];
}

export const FIRST_SHARED_FD = 4;

export class HelperProcess<Request extends Serializable, Reply> {
  /** Stays false where no helper can run, for example because of a limit on processes. */
  hasAnswered = false;
  private child: ChildProcess | undefined;
  private readonly waiting = new Map<number, (reply?: Reply) => void>();
  private lastId = 0;

  /** @param script CommonJS code that defines `answer(request)`, which returns a promise */
  constructor(
    private readonly script: string,
    private readonly options: HelperOptions,
  ) {}

  /** Starts the process if it is not running. `done` gets no reply if the process fails. */
  ask(request: Request, done: (reply?: Reply) => void): void {
    this.waiting.set(++this.lastId, done);
    try {
      this.child ??= this.start();
      this.child.send([this.lastId, request]);
      this.child.channel?.ref();
    } catch {
      process.nextTick(this.stop.bind(this));
    }
  }

  stop(): void {
    if (this.child?.pid !== undefined) this.child.kill('SIGKILL');
    this.child = undefined;
    const unanswered = [...this.waiting.values()];
    this.waiting.clear();
    for (const done of unanswered) done();
  }

  private start(): ChildProcess {
    const { nodeFlags = [], env, descriptors = [] } = this.options;
    const child = spawn(process.execPath, [...nodeFlags, '-e', this.script + MESSAGE_LOOP], {
      env,
      detached: true,
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc', ...descriptors],
    });
    const onEnd = () => {
      if (this.child === child) this.stop();
    };
    child.on('error', onEnd).on('disconnect', onEnd).unref();
    return child.on('message', ([id, reply]: [number, Reply]) => {
      const done = this.waiting.get(id);
      this.hasAnswered = true;
      this.waiting.delete(id);
      if (this.waiting.size === 0) child.channel?.unref();
      done?.(reply);
    });
  }
}
