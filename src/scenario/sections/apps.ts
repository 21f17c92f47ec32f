/** The user's programs that a scenario runs on simulated client machines. */

import { type Address, clientAddress, nodeName } from '../../host/base/address';

/** One entry of `apps`: a program and the machines that run it. Times are in ticks. */
export interface AppOptions {
  /** The host name. It makes the program a server, unless it is a client. */
  readonly name?: string;
  /** Whether the program tests the servers. It starts after them, and the run ends when it does. */
  readonly client?: boolean;
  /** The name of the `test.simulate` whose function is this client. `run` is then the test file. */
  readonly test?: string;
  /** Path of the program. A relative path starts at the working directory. */
  readonly run: string;
  /** Path of the server's next version, in the form of `run`. */
  readonly upgrade?: string;
  /** Number of machines that run the program. */
  readonly copies: number;
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The program's working directory, in the form of `run`. Default: that of ringsim. */
  readonly cwd?: string;
  /** The path of the file that takes the place of each module, in the form of `run`. */
  readonly replace?: Readonly<Record<string, string>>;
  /** Delay before a process that crashed or failed starts again. Default: 1s for a server, and never for others. */
  readonly restartAfter?: number;
  /** Nonzero exit codes that do not fail `appsPass`. */
  readonly allowedExitCodes?: readonly number[];
  /** The tick at which the processes start. Default: as soon as the cluster accepts clients. */
  readonly at?: number;
  /** Whether `appsPass` fails unless the program has exited by the end of the run. */
  readonly mustFinish?: boolean;
  /** A digest of the compiled program, including its dependencies. */
  readonly digest?: string;
}

/** A client machine that runs one copy of a program. */
export interface AppMachine {
  readonly address: Address;
  readonly app: AppOptions;
  /** The number of the copy, from 1. */
  readonly index: number;
  /** The host name, which reports also use: `orders`, `store-2`, `client`, or else one like `c1`. */
  readonly name: string;
}

export function isServer({ name, client }: AppOptions): boolean {
  return name !== undefined && client !== true;
}

/** Whether an app is a server or a client, as opposed to a user of the built-in store alone. */
export function isProgram({ name, client }: AppOptions): boolean {
  return name !== undefined || client === true;
}

const SERVER_RESTART_TICKS = 1000;

/** Returns the delay before a process that crashed starts again, or undefined if it stays down. */
export function restartDelayOf(app: AppOptions): number | undefined {
  return app.restartAfter ?? (isServer(app) ? SERVER_RESTART_TICKS : undefined);
}

/** Whether `appsPass` fails unless the app has exited by the end of the run. */
export function mustFinish(app: AppOptions): boolean {
  return app.mustFinish === true || app.client === true;
}

/** Assigns addresses to the copies of programs. They follow those of the workload's clients. */
export function placeApps(apps: readonly AppOptions[], workloadClients: number): AppMachine[] {
  const copies = apps.flatMap((app) =>
    Array.from({ length: app.copies }, (_, i) => ({ app, index: i + 1 })),
  );
  const unnamedClients = copies.filter(({ app }) => app.client === true && app.name === undefined);
  return copies.map((copy, i) => {
    const { app, index } = copy;
    const address = clientAddress(workloadClients + 1 + i);
    if (app.name !== undefined)
      return { ...copy, address, name: hostName(app.name, index, app.copies) };
    if (app.client !== true) return { ...copy, address, name: nodeName(address) };
    const number = unnamedClients.indexOf(copy) + 1;
    return { ...copy, address, name: hostName('client', number, unnamedClients.length) };
  });
}

function hostName(name: string, index: number, copies: number): string {
  return copies === 1 ? name : `${name}-${index}`;
}

export const APP_VARIABLES = ['NAME', 'INDEX', 'REDIS_URL', 'ADDRESSES'] as const;

/** Other names in braces stay as they are, because a program may expand them itself. */
const VARIABLE = new RegExp(`\\$(\\$|[A-Z][A-Z0-9_]*|\\{(?:${APP_VARIABLES.join('|')})\\})`, 'g');

/** Replaces each `$VARIABLE` in an argument or environment value, and each `$$` with `$`. */
export function expandVariables(text: string, valueOf: (name: string) => string): string {
  return text.replace(VARIABLE, (_, name: string) =>
    name === '$' ? name : valueOf(name.replace(/[{}]/g, '')),
  );
}
