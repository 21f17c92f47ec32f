/** A connection to the server's Redis layer within one machine. It takes no time and never fails. */

import type { Host } from '../../host/host';
import type { StreamListener } from '../../node/redis/environment';
import { bytesOf } from '../../node/redis/protocol/byte-string';
import { array, bulk } from '../../node/redis/protocol/reply';
import { RedisService } from '../../node/redis/redis-service';
import type { Command, Done } from '../../hash-table/requests/command';
import { FrameReader } from './resp-frames';

export interface Pipeline {
  readonly requests: readonly (readonly string[])[];
  /** Executes what the Redis layer asks of the store. */
  readonly submit: (command: Command, done: Done) => void;
  /** Receives each encoded reply. */
  readonly onReply: (reply: string) => void;
}

const ignore = () => undefined;

export class ProxyConnection {
  private readonly server: StreamListener;
  /** The Redis layer is not reentrant, so calls into it wait here for the current one to return. */
  private readonly tasks: (() => void)[] = [];
  private pipeline: Pipeline | undefined;

  constructor(host: Host) {
    const submit = (command: Command, done: Done): undefined => {
      this.pipeline!.submit(command, (result) => {
        this.run(done.bind(undefined, result));
      });
    };
    const replies = new FrameReader();
    this.server = new RedisService(
      { submit, scan: ignore, count: ignore, info: () => ({}) },
      {
        wallMs: () => host.wallNow(),
        monotonicMs: () => host.monotonicNow(),
        after: () => ignore,
        defer: this.run.bind(this),
      },
    ).accept({
      remoteAddress: '',
      localAddress: '',
      isWritable: true,
      isDestroyed: false,
      needsDrain: false,
      unsentBytes: 0,
      write: (written) => {
        for (const { bytes } of replies.read(written)) this.pipeline!.onReply(bytes);
      },
      end: ignore,
      destroy: ignore,
      pause: ignore,
      resume: ignore,
    })!;
  }

  /** The previous pipeline must have all its replies. */
  send(pipeline: Pipeline): void {
    this.pipeline = pipeline;
    const encoded = pipeline.requests.map((words) => array(words.map(bulk)));
    this.run(() => {
      this.server.onData(bytesOf(encoded.join('')));
    });
  }

  private run(task: () => void): void {
    if (this.tasks.push(task) > 1) return;
    for (const each of this.tasks) each();
    this.tasks.length = 0;
  }
}
