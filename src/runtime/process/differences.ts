/** Names the differences from Node.js that cannot stop a run, because released programs have them. */

import { latest } from './advice';
import { host } from './current-realm';
import { callHost } from './execution';

/** Makes a search report the current line. The text continues the sentence "main.js:3 ...". */
export function noteDifference(difference: string): void {
  if (host.hasMachine?.() === false) return;
  callHost(() => {
    host.machine.noteDifference(difference);
  });
}

/** For a difference that rarely matters to the packages that meet it. */
export function noteInOwnCode(difference: string): void {
  if (latest.package === '') noteDifference(difference);
}

/** For work that Node.js does in another thread. Packages use it only within a longer exchange. */
export function noteInstantWork(what: string): void {
  noteInOwnCode(`waits for ${what}, during which nothing else can run`);
}
