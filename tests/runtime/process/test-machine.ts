/** A minimal host for one virtual process, with a scripted Redis server at redis:6379. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createProcess } from '../../../src/runtime/create-process';
import { lanOf } from '../../../src/plugins/running/plugin-machines';
import { Machine } from '../../../src/runtime/machine/machine';
import type { HostSocket, SocketEvents } from '../../../src/runtime/machine/system-calls';
import type { ProcessHost, VirtualProcess } from '../../../src/runtime/process-host';
import type { CompiledProgram, ProcessEnd } from '../../../src/runtime/process-types';
import { Files } from '../../../src/simulation/file-system';
import { PACKAGE_ROOT } from '../../../src/common/bundle';
import { compileProgram } from '../../../src/runtime/compiler/compile-program';
import { withLeakGuard } from '../../../src/simulation/leak-guard';
import { RandomRoot } from '../../../src/simulation/random';

export const START_MS = Date.UTC(2024, 0, 2, 3, 4, 5);
export const EXITED: unknown = expect.objectContaining({ kind: 'exit', code: 0 });

const root = mkdtempSync(join(tmpdir(), 'ringsim-programs-'));
symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(root, 'node_modules'));
afterAll(() => {
  rmSync(root, { recursive: true });
});

/** Writes files to a new directory, in which the project's packages are installed. */
export function writeFiles(files: Readonly<Record<string, string>>): string {
  const directory = mkdtempSync(join(root, 'program-'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

/** Compiles a program whose entry is the first file. A string is the file `main.mjs`. */
export function compile(source: string | Readonly<Record<string, string>>): CompiledProgram {
  const files = typeof source === 'string' ? { 'main.mjs': source } : source;
  return compileProgram(Object.keys(files)[0]!, writeFiles(files));
}

/** Returns a RESP reply, `RESET` to reset the connection, or undefined for the usual reply. */
type Responder = (command: string[]) => string | undefined;

const HANDSHAKE: Readonly<Record<string, string>> = {
  HELLO: '%1\r\n+proto\r\n:3\r\n',
  INFO: '$9\r\nloading:0\r\n',
  CLIENT: '+OK\r\n',
};

export class TestMachine implements ProcessHost {
  readonly args = ['first'];
  readonly env = { REDIS_URL: 'redis://redis:6379' };
  readonly hostname = 'c1';
  readonly pid = 7;
  readonly services = undefined;
  readonly lan = lanOf(1, { splitReads: false }, { hasTcp: true, seed: 0, send: () => undefined });
  readonly machine: Machine;
  readonly process: VirtualProcess;
  readonly output: string[] = [];
  /** Each command outside the handshake, as `LINE COMMAND FIRST-ARGUMENT`. */
  readonly calls: string[] = [];
  end: ProcessEnd | undefined;
  nowMs = 0;
  private readonly stream;
  private wakeMs = Infinity;
  private readonly deliveries: (() => void)[] = [];

  constructor(
    program: CompiledProgram,
    private readonly respond: Responder = () => undefined,
    seed = '1',
    readonly hitsOf?: ProcessHost['hitsOf'],
  ) {
    this.stream = new RandomRoot(seed).stream('process');
    const ignore = () => undefined;
    const disk = { files: new Files(), isReadOnly: true };
    const project = { known: { '/': 'app/', '/app/': '' }, read: undefined };
    this.machine = new Machine(
      {
        self: 1,
        boot: 1,
        random: this.stream,
        project,
        wallMs: this.wallMs,
        send: ignore,
        isClientOnly: true,
        setTimer: () => ignore,
        disk: () => disk,
        connectToStore: this.connect.bind(this),
      },
      this.lan,
    );
    this.process = withLeakGuard(() => createProcess(program, this));
    this.deliveries.push(() => {
      this.process.start();
    });
  }

  /** Deliveries take no time. */
  run(untilMs = 600_000): this {
    withLeakGuard(() => {
      while (this.end === undefined) {
        const delivery = this.deliveries.shift();
        if (delivery !== undefined) delivery();
        else if (this.wakeMs > untilMs) return;
        else {
          this.nowMs = this.wakeMs;
          this.wakeMs = Infinity;
          this.process.wake();
        }
      }
    });
    return this;
  }

  wallMs = () => START_MS + this.nowMs;
  monotonicMs = () => this.nowMs;
  expectsInput = () => true;
  random = () => this.stream.between(0, 1);

  wakeAfter(delayMs: number): void {
    this.wakeMs = this.nowMs + delayMs;
  }

  print(_stream: string, text: string): void {
    this.output.push(text.trimEnd());
  }

  ended(end: ProcessEnd): void {
    this.end = end;
  }

  connect(host: string, port: number, events: SocketEvents): HostSocket | undefined {
    if (host !== 'redis') return undefined;
    this.deliveries.push(() => {
      if (port === 6379) events.connected();
      else events.failed('ECONNREFUSED');
    });
    let isReset = false;
    return {
      isWithStore: true,
      addresses: { localAddress: '10.0.0.1', localPort: 1, remoteAddress: host, remotePort: port },
      isFull: false,
      isForgotten: false,
      writeError: undefined,
      reset: () => undefined,
      setPaused: () => undefined,
      setKeepAlive: () => undefined,
      write: (bytes, origins) => {
        for (const [index, command] of commandsIn(bytes).entries()) {
          if (isReset) return;
          const { site } = origins[Math.min(index, origins.length - 1)]!;
          const reply = HANDSHAKE[command[0]!] ?? this.respond(command) ?? '+OK\r\n';
          if (!Object.hasOwn(HANDSHAKE, command[0]!))
            this.calls.push([site?.line, ...command.slice(0, 2)].join(' '));
          isReset = reply === 'RESET';
          this.deliveries.push(() => {
            if (reply === 'RESET') events.failed('ECONNRESET');
            else events.data(Buffer.from(reply));
          });
        }
      },
      end: () => {
        this.deliveries.push(() => {
          events.ended();
        });
      },
      close: () => undefined,
    };
  }
}

/** Splits whole commands whose arguments contain no CRLF. */
function commandsIn(bytes: Uint8Array): string[][] {
  const commands = Buffer.from(bytes)
    .toString()
    .split(/(?:^|\r\n)\*\d+(?=\r\n)/)
    .slice(1);
  return commands.map((text) => {
    const [name, ...args] = text
      .trimEnd()
      .split(/\r\n\$\d+\r\n/)
      .slice(1);
    return [name!.toUpperCase(), ...args];
  });
}

export function run(source: Parameters<typeof compile>[0], respond?: Responder): TestMachine {
  return new TestMachine(compile(source), respond).run();
}

/** Runs a program, whose entry is the first file, under Node.js and as a virtual process. */
export function expectSameAsNode(files: Readonly<Record<string, string>>, exitCode = 0): void {
  const entry = Object.keys(files)[0]!;
  const cwd = writeFiles(files);
  const real = spawnSync(process.execPath, [entry], { cwd, env: { TZ: 'UTC' }, encoding: 'utf8' });
  expect(real).toMatchObject({ status: exitCode });
  const { output, end } = new TestMachine(compileProgram(entry, cwd)).run();
  expect(end).toEqual(exitCode === 0 ? EXITED : expect.objectContaining({ kind: 'uncaught' }));
  expect(output.join('\n')).toBe(real.stdout.trimEnd());
}

/** Returns the output of a program that must exit with code 0. */
export function outputOf(source: Parameters<typeof compile>[0]): string[] {
  const { end, output } = run(source);
  expect(end).toEqual(EXITED);
  return output;
}
