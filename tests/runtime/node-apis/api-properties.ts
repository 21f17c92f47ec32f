/** Two programs: one lists every own property of the API, and the other looks for each of them. */

const COMMON = `
  const load = (name) => (name === 'global' ? globalThis : process.getBuiltinModule('node:' + name));
  const keyOf = (name) => (name.startsWith('@') ? Symbol[name.slice(1)] : name);
  function flagsOf(owner, name) {
    const found = Object.getOwnPropertyDescriptor(owner, keyOf(name));
    if (!found) return 'absent';
    return ['value' in found ? 'data' : 'accessor', ...['enumerable', 'writable', 'configurable'].filter((flag) => found[flag])].join(' ');
  }
  const kindOf = (value, name) => (value === null || name === '@toStringTag' ? String(value) : typeof value);`;

export interface Property {
  path: string[];
  /** Before and after the first read, because Node.js evaluates some members lazily. */
  flags: string[];
  /** The getter of a prototype has none, because it needs an instance. */
  kind?: string;
}

/** Prints each `Property`, as JSON. */
export const LIST_PROPERTIES = `${COMMON}
  const symbols = Object.getOwnPropertyNames(Symbol).filter((name) => typeof Symbol[name] === 'symbol').map((name) => '@' + name);
  // The option --no-warnings adds this.
  delete process.noProcessWarnings;
  // These hold the state of this process.
  const STATE = /^process\\.(env|config|versions|release|features|_events)$|^module\\._|\\._events$/;
  // Loading domain or repl changes other modules, so they come last. All of a module that needs the prefix is a stand-in.
  const names = ['global', ...load('module').builtinModules.filter((name) => !name.startsWith('node:'))], isLate = (name) => /^(domain|repl)$/.test(name);
  const properties = [], seen = new Set(names.filter((name) => !isLate(name)).map(load));
  function walk(roots) {
    const queue = roots.map((name) => [[name], load(name)]);
    for (const [path, owner] of queue) {
      const members = [...Object.getOwnPropertyNames(owner), ...symbols].map((name) => [name, flagsOf(owner, name)]);
      for (const [name, before] of members) {
        if (before === 'absent') continue;
        const isUnread = path.at(-1) === 'prototype' && before.startsWith('accessor');
        const value = isUnread ? undefined : owner[keyOf(name)], member = [...path, name];
        // These only tell which syntax defined a function.
        const isOfSyntax = typeof owner === 'function' && /^(prototype|arguments|caller|name|length)$/.test(name);
        if (!isOfSyntax) properties.push({ path: member, flags: [before, flagsOf(owner, name)], kind: isUnread ? undefined : kindOf(value, name) });
        if (Object(value) !== value || seen.has(value) || STATE.test(member.join('.')) || name === 'super_') continue;
        const isNamespace = [null, Object.prototype].includes(Object.getPrototypeOf(value));
        if (name === 'prototype' ? !/^[A-Z]/.test(path.at(-1)) : typeof value !== 'function' && !isNamespace) continue;
        // The simulator has no internal modules, so their classes are reached by their public names.
        if (!path[0].startsWith('_')) queue.push([member, value]), seen.add(value);
      }
    }
  }
  walk(names.filter((name) => !isLate(name)));
  walk(names.filter(isLate));
  process.stdout.write(JSON.stringify(properties));`;

/** Prints a line for each property of `properties.json` that neither matches nor stops the run. */
export const FIND_DIFFERENCES = `${COMMON}
  const isStandIn = (value) => typeof value?.noSuchMember === 'function';
  for (const { path, flags, kind } of JSON.parse(require('./properties.json'))) {
    const owners = [load(path[0])], name = path.at(-1);
    for (const each of path.slice(1, -1)) owners.push(owners.at(-1)?.[keyOf(each)]);
    const owner = owners.at(-1);
    // A missing owner has its own line.
    if (Object(owner) !== owner || owners.some(isStandIn)) continue;
    const found = flagsOf(owner, name), report = (text) => console.log(path.join('.') + ': ' + text);
    if (Object.getOwnPropertyDescriptor(owner, keyOf(name))?.get?.toString().includes('rejectApi')) continue;
    const value = kind && owner[keyOf(name)];
    if (found !== 'absent' && isStandIn(value)) continue;
    if (!flags.includes(found)) report(found + ', not ' + flags[1]);
    else if (kind && kindOf(value, name) !== kind) report(kindOf(value, name) + ', not ' + kind);
  }`;
