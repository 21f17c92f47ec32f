/** Tracks what each program did, because one program's assertion does not show that another ran. */

import { pluralize } from '../../../common/pluralize';
import type { Address } from '../../../host/base/address';
import { matchesGlob } from '../../../node/redis/commands/glob';
import { ARGS_MAX, type RecordedAppEvent } from '../../../scenario/model/app-events';
import { appMachines } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import { isProgram } from '../../../scenario/sections/apps';
import { accessOf } from './call-access';

/** Commands that access no data, such as the health check of an idle program. */
const IDLE = ['COMMAND', 'CONFIG', 'DISCARD', 'ECHO', 'MULTI', 'PING', 'SCRIPT', 'UNWATCH'];

interface Activity {
  /** The file and its machines, as in `main.mjs (c1 to c3)`. */
  readonly label: string;
  readonly isAudit: boolean;
  calls: number;
  assertions: number;
  hasSucceeded: boolean;
  /** What an audit has accessed. */
  readonly keys: Set<string>;
  readonly patterns: Set<string>;
}

/** Something that a program must do to count as tested. */
export interface Milestone {
  readonly name: string;
  readonly wasReached: boolean;
  /** What happened instead, if it was not reached. */
  readonly problem: string;
}

export class ProgramActivity {
  /** The keys that an app or the workload tried to write. */
  readonly written = new Set<string>();
  /** Whether a call may have had more keys than its event lists. */
  private isIncomplete = false;
  private readonly programs: Activity[] = [];
  private readonly byMachine = new Map<Address, Activity>();

  constructor(scenario: Scenario) {
    const machines = appMachines(scenario);
    for (const app of scenario.apps ?? []) {
      const { run, copies, mustFinish = false } = app;
      const own = machines.splice(0, copies);
      const range = [...new Set([own[0]!.name, own.at(-1)!.name])].join(' to ');
      this.programs.push({
        label: `${run.slice(run.lastIndexOf('/') + 1)} (${range})`,
        isAudit: mustFinish,
        calls: 0,
        assertions: 0,
        hasSucceeded: false,
        keys: new Set(),
        patterns: new Set(),
      });
      for (const { address } of own) this.byMachine.set(address, this.programs.at(-1)!);
      // Servers and clients need not use the built-in store.
      if (isProgram(app)) this.programs.pop();
    }
  }

  on(node: Address, event: RecordedAppEvent): void {
    const program = this.byMachine.get(node)!;
    if (event.kind === 'appAsserted' && event.assertion !== 'release') program.assertions++;
    if (event.kind === 'appServed' || event.kind === 'appReplied')
      program.hasSucceeded ||=
        !event.isError && event.reply !== 'QUEUED' && !IDLE.includes(event.command);
    if (event.kind !== 'appCalled') return;
    program.calls++;
    const { keys, pattern, isWrite } = accessOf(event);
    this.isIncomplete ||= keys.length > 1 && event.args.length === ARGS_MAX;
    if (isWrite) for (const key of keys) this.written.add(key);
    if (!program.isAudit) return;
    for (const key of keys) program.keys.add(key);
    if (pattern !== undefined) program.patterns.add(pattern);
  }

  total(what: 'calls' | 'assertions'): number {
    return this.programs.reduce((sum, program) => sum + program[what], 0);
  }

  describe(): string {
    const describe = ({ label, calls, assertions }: Activity) =>
      `${label}: ${pluralize(calls, 'call')}, ${pluralize(assertions, 'assertion')}`;
    return this.programs.map(describe).join('; ');
  }

  milestones(): Milestone[] {
    const written = [...this.written];
    return this.programs.flatMap(({ label, assertions, hasSucceeded, keys, patterns }) => {
      const work = {
        name: `${label} accesses a key or asserts`,
        wasReached: hasSucceeded || assertions > 0,
        problem: `${label} completed no call on a key and reached no assertion`,
      };
      const [first] = [...keys, ...patterns];
      if (first === undefined) return work;
      const isRead = (key: string) =>
        keys.has(key) || [...patterns].some((pattern) => matchesGlob(key, pattern));
      const other = written.length === 0 ? '' : `, but not ${JSON.stringify(written[0])}`;
      const audit = {
        name: `${label} reads a key that was written`,
        wasReached: this.isIncomplete || written.some(isRead),
        problem: `${label} read only keys that were never written, such as ${JSON.stringify(first)}${other}`,
      };
      return [work, audit];
    });
  }
}
