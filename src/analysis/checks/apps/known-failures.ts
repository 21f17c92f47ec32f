/** Recognizes a scenario's known failures, and tells whether a run got past them. */

import { programsOf } from '../../../scenario/builder/programs';
import type { RecordedAppEvent } from '../../../scenario/model/app-events';
import { containsEntry } from '../../../scenario/model/known-failures';
import type { Scenario } from '../../../scenario/model/scenario';
import type { Verdict } from '../../../history/verdict';

export class KnownFailures {
  /** The entry that kept the run from finishing its test, if one did. */
  stoppedBy: string | undefined;
  private readonly entries: readonly string[];
  private readonly matched = new Set<string>();
  /** The hosts whose latest boot has listened, and those that have refused a connection. */
  private readonly listening = new Set<string>();
  private readonly refusing = new Set<string>();
  /** The entry that ended a server's latest boot before it could listen. */
  private readonly failedBoots = new Map<string, string>();

  constructor(private readonly scenario: Scenario) {
    this.entries = scenario.knownFailures ?? [];
  }

  on(host: string, event: RecordedAppEvent): void {
    if (event.kind === 'appListening') this.listening.add(host);
    else if (event.kind === 'appAnswered' && event.answer === 'refused')
      this.refusing.add(event.host);
    else if (event.kind === 'appStarted') {
      this.listening.delete(host);
      this.failedBoots.delete(host);
    }
  }

  /**
   * Counts the entries that a failure matches, and returns the first.
   * @param messages must omit the time and the host, which an entry could match by chance
   * @param source the failure's `file:line`; its code is matched too
   */
  match(messages: readonly string[], source: string): string | undefined {
    if (this.entries.length === 0) return undefined;
    const [, file = '', line] = /^(.*):(\d+)$/.exec(source) ?? [];
    const program = programsOf(this.scenario).find(({ sources }) => Object.hasOwn(sources, file));
    const texts = [
      ...messages,
      source,
      program?.sources[file]!.split('\n')[Number(line) - 1] ?? '',
    ];
    const found = this.entries.filter((entry) => texts.some((text) => containsEntry(text, entry)));
    for (const entry of found) this.matched.add(entry);
    return found[0];
  }

  /** Records that a known failure has ended a process. */
  onExited(host: string, entry: string, restarts: boolean): void {
    if (!restarts) this.stoppedBy ??= entry;
    else if (!this.listening.has(host)) this.failedBoots.set(host, entry);
  }

  /**
   * Whether a client that gives up now is only a symptom: a server that is needed cannot boot,
   * because of a known failure. If so, that failure has stopped the run.
   */
  excusesClient(): boolean {
    const [, entry] = [...this.failedBoots].find(([host]) => this.refusing.has(host)) ?? [];
    this.stoppedBy ??= entry;
    return entry !== undefined;
  }

  /** Returns the entry that the run has not got past: it stopped the test, or a server cannot boot. */
  obstacle(): string | undefined {
    return this.stoppedBy ?? [...this.failedBoots.values()][0];
  }

  /** Adds to a verdict which entries have matched. */
  addTo<V extends Verdict>(verdict: V): V {
    if (this.entries.length === 0) return verdict;
    const knownFailures = this.entries.map((text) => ({
      text,
      hasMatched: this.matched.has(text),
    }));
    const notes = knownFailures
      .filter(({ text, hasMatched }) =>
        verdict.verdict === 'pass'
          ? true
          : hasMatched && text !== (verdict.verdict === 'fail' ? this.stoppedBy : this.obstacle()),
      )
      .map(
        ({ text, hasMatched }) =>
          `; the known failure ${JSON.stringify(text)} ${hasMatched ? 'occurred' : 'did not occur'}`,
      );
    return { ...verdict, reason: verdict.reason + notes.join(''), knownFailures };
  }
}
