/** A real file system that a test can fill up: a tmpfs in a private mount namespace. */

import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, statfsSync } from 'node:fs';

const IS_ROOT = process.getuid?.() === 0;
const UNSHARE = IS_ROOT ? ['--mount'] : ['--mount', '--map-root-user'];
const ENTER = IS_ROOT ? ['--mount'] : ['--mount', '--user', '--preserve-credentials'];
const MOUNT = 'mount -t tmpfs -o size=1g none "$0"';

export const CAN_MOUNT = spawnSync('unshare', [...UNSHARE, 'sh', '-c', MOUNT, '/tmp']).status === 0;

export class SmallDisk {
  /** A command prefix that runs a program where the disk is mounted. */
  readonly wrapper: readonly string[];
  /** The path of the disk as this process sees it. */
  readonly path: string;

  private constructor(
    private readonly holder: ChildProcess,
    private readonly mountPoint: string,
  ) {
    this.wrapper = ['nsenter', `--target=${holder.pid!}`, ...ENTER];
    this.path = `/proc/${holder.pid!}/root${mountPoint}`;
  }

  static async mount(mountPoint: string): Promise<SmallDisk> {
    mkdirSync(mountPoint);
    // The namespace lasts until the input of `cat` ends.
    const holder = spawn('unshare', [
      ...UNSHARE,
      'sh',
      '-c',
      `${MOUNT} && echo && cat`,
      mountPoint,
    ]);
    await once(holder.stdout, 'data');
    return new SmallDisk(holder, mountPoint);
  }

  /** Resizes the disk so that it has this much free space. */
  leaveFree(bytes: number): void {
    const { blocks, bfree, bsize } = statfsSync(this.path);
    const options = `remount,size=${(blocks - bfree) * bsize + bytes}`;
    const [program, ...flags] = this.wrapper;
    execFileSync(program!, [...flags, 'mount', '-o', options, this.mountPoint]);
  }

  async unmount(): Promise<void> {
    this.holder.stdin!.end();
    await once(this.holder, 'close');
  }
}
