/** The functions that the compiler's instrumentation calls. */

import type { Probes } from '../realm';
import { latest } from './advice';
import {
  asyncHelpers,
  AsyncLoop,
  beforeAssertion,
  delegate,
  tagAsync,
} from './language/async-iteration';
import { withAssertion } from './language/promise';
import { changing } from './built-in-changes';
import { changeCase, localeCompare } from './language/collation';
import { realm } from './current-realm';
import { commandCreated, commandEncoded } from './redis/command-sites';
import { commandSent } from './redis/dropped-commands';
import { noteDifference } from './differences';
import { execution, frameOf, isObject, originOf, spend } from './execution';
import { hits } from './hits';
import { beginEval, declareGlobals } from './language/function';
import {
  externals,
  findModule,
  importMeta,
  importModule,
  moduleFields,
  namespaceOf,
  requireFrom,
  requireModule,
  requireNamespace,
  throwNotFound,
} from './modules';
import { unsupportedProbes } from './unsupported-apis';
import { virtualPath } from './process';
import { watchPromise } from './language/stuck-promises';
import { loading, optional, optionalIn, refuseFeature, stopIfFailedProbe } from './unsupported';
import { mayBePooled } from './utilities/buffer';

export const probes: Probes = {
  at(site, value) {
    execution.onLine?.(site);
    execution.site = site;
    latest.package = '';
    spend(1);
    return value;
  },
  awaiting(site, caller, value) {
    execution.onLine?.(site, value);
    execution.site = caller;
    latest.package = '';
    spend(1);
    return value;
  },
  step(packageName) {
    latest.package = packageName;
    spend(1);
  },
  enter: () => execution.site,
  frameOf,
  leave(site) {
    execution.onLine?.();
    execution.site = site;
  },
  taken(branch) {
    if (hits !== undefined && execution.stop === undefined) hits.branches[branch] = 1;
    execution.onBranch?.(branch);
  },
  when(branch, value) {
    execution.onBranch?.(value ? branch : branch + 1);
    return value;
  },
  unless(branch, value) {
    execution.onBranch?.(value ? branch + 1 : branch);
    return value;
  },
  whenNullish(branch, value) {
    execution.onBranch?.(value === undefined || value === null ? branch : branch + 1);
    return value;
  },
  ran: (file, line, block) => execution.onBlock?.(file, line, block),
  thrown(error) {
    originOf(error, execution.site);
    return error;
  },
  commandCreated,
  commandEncoded,
  commandSent,
  watchPromise,
  changing,
  beginEval,
  optional,
  optionalIn,
  unsupported: unsupportedProbes,
  checkMethod(owner, method) {
    if (method === 'localeCompare' && typeof owner === 'string')
      return { localeCompare: localeCompare.bind(undefined, owner) };
    if (/^toLocale(Lower|Upper)Case$/.test(method) && typeof owner === 'string')
      return { [method]: changeCase.bind(undefined, owner, method) };
    const isBuiltIn =
      ['string', 'number', 'bigint'].includes(typeof owner) ||
      Array.isArray(owner) ||
      ArrayBuffer.isView(owner);
    if (isBuiltIn)
      refuseFeature(`${method} depends on the machine's locale; use a method that does not`);
    return owner;
  },
  differs(value, difference) {
    noteDifference(difference);
    return value;
  },
  unpooled(view) {
    if (mayBePooled(view))
      noteDifference("uses a Buffer's buffer without byteOffset, but Node.js may put it in a pool");
    return view;
  },
  scope(object) {
    if (isObject(object) && '$sim' in object)
      refuseFeature('the object of `with` claims every name; run such code in `new Function`');
    return object;
  },
  growing(prototype) {
    // Redis clients add hundreds of methods in a loop, which takes most of a boot. V8 does it 40
    // times faster once the prototype has an instance.
    if (isObject(prototype)) Object.create(prototype);
    return changing(prototype);
  },
  named: (target, value) => Object.defineProperty(target, 'name', { value }),
  require: requireModule,
  import: importModule,
  requireFrom: (file) => requireFrom(virtualPath(file)),
  glob: (files) => (name) => (findModule(files, name) ?? throwNotFound(name))(),
  declareGlobals,
  absent: {
    require: throwNotFound,
    import: (name) => Promise.resolve().then(() => throwNotFound(name, 'ERR_MODULE_NOT_FOUND')),
  },
  callable: (all) =>
    !all.__esModule && typeof all.default === 'function' ? namespaceOf(all.default) : all,
  tagNamespace: (all) => Object.defineProperty(all, Symbol.toStringTag, { value: 'Module' }),
  requireNamespace,
  importMeta,
  module: (definition, { file, isEntry, isPackage }) => ({
    evaluate(exports?: object, module = {}) {
      const outer = loading.isPackage;
      loading.isPackage = isPackage;
      Object.assign(module, moduleFields(file), { parent: isEntry ? null : requireModule.main });
      if (isEntry) requireModule.main = module;
      try {
        return Object.values(definition)[0]!(exports, module);
      } catch (error) {
        if (!outer) stopIfFailedProbe(error);
        throw error;
      } finally {
        loading.isPackage = outer;
      }
    },
  }),
  isFirstBoot() {
    const { isNew } = realm;
    realm.isNew = false;
    return isNew;
  },
  latest,
  loading,
  tagAsync,
  AsyncLoop,
  delegate,
  asyncHelpers,
  externals,
  beforeAssertion,
  withAssertion,
};
