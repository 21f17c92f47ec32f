import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { KNOBS } from '../../src/node/cluster/knobs';
import { FIXED_CLASSES, FIXED_CONSTANTS } from './support/fixed-constants';

const SRC = join(__dirname, '../../src');
/** A constant at the top level or in capitals, whose value is a number or arithmetic on constants. */
const NUMERIC =
  /^(?:(?:export )?const |(?=.*\b[A-Z_]{3,}(?:: number)? =) +(?:const|(?:private )?(?:static )?readonly) )(\w+)(?:: number)? =\s+((?:[-(]*(?:\d|Math\.|Number\.|[A-Z][A-Z\d_]+ [-+*/<]))[^;]*);/gm;

const sources = ['membership', 'hash-table', 'node'].flatMap((layer) =>
  readdirSync(join(SRC, layer), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .map((path) => ({
      file: [layer, ...path.slice(0, -'.ts'.length).split(sep)].join('/'),
      text: readFileSync(join(SRC, layer, path), 'utf8'),
    })),
);
const constants = sources.flatMap(({ file, text }) =>
  Array.from(text.matchAll(NUMERIC), ([, name, value]) => ({ file, name: name!, value: value! })),
);
const entries = Object.values(FIXED_CONSTANTS)
  .flat()
  .flatMap((line) => {
    const [path, ...names] = line.split(' ');
    return (names.length > 0 ? names : [undefined]).map((name) => ({ path: path!, name }));
  });

function covers({ path, name }: (typeof entries)[0], constant: (typeof constants)[0]): boolean {
  const isInside = path.endsWith('/') ? constant.file.startsWith(path) : constant.file === path;
  return isInside && (name ?? constant.name) === constant.name;
}

test('each numeric constant is a knob, or has a reason in support/fixed-constants.ts', () => {
  const classes = Object.values(FIXED_CLASSES);
  const undecided = constants
    .filter(({ name, value }) => !classes.some((pattern) => pattern.test(`${name} = ${value}`)))
    .filter((constant) => !entries.some((entry) => covers(entry, constant)));
  expect(undecided.map(({ file, name }) => `${file} ${name}`)).toEqual([]);
});

test('each reason is about a constant that exists', () => {
  const stale = entries.filter((entry) => !constants.some((constant) => covers(entry, constant)));
  expect(stale).toEqual([]);
});

test('each knob has a name of its own, and is loaded by src/node/cluster/knobs.ts', () => {
  const declared = sources.flatMap(({ text }) =>
    Array.from(text.matchAll(/\bknob\(\s*'(.*?)'/g), ([, name]) => name),
  );
  expect([...KNOBS.keys()].sort()).toEqual(declared.sort());
});

test('names are in camel case like other scenario keys, and extremes are below the normal values', () => {
  const wrong = [...KNOBS.values()].filter(
    ({ name, normal, extreme }) => !/^[a-z][A-Za-z]+(?<!Ticks)$/.test(name) || extreme >= normal,
  );
  expect(wrong).toEqual([]);
});
