import { compareWithNode } from './compare-with-node';

compareWithNode(`const { format } = require('util');`, {
  'util.format': `
    const values = [{ toString: () => 'own' }, new (class { toString() { return 'inherited'; } })(), new URL('udp://a:1'),
      Buffer.from('bytes'), 5n, -0, '12.5px', '0x1f', null, undefined, true];
    for (const value of values) log(format('%s %d %i', value, value, value), format('%f', value === 0 ? 1 : value));
    log(format('%s %s %s', [1], { a: 1 }, new Date(0)));`,
  'the events of the web': `
    log(new CustomEvent('a', { detail: 1 }).detail, new CustomEvent('a').detail, new MessageEvent('b', { data: 2 }).data);
    log(({}) instanceof MessagePort, typeof TextEncoderStream);`,
  'a large random integer has random low bits': `
    return new Set(Array.from({ length: 400 }, () => require('crypto').randomInt(2 ** 40) % 4)).size;`,
  'irregular texts of dates': `
    for (const text of ['Jan 2 2024 1:2:3:400-5', '10:20 Jan-2-2024 Z', 'Jan 2 2024 10:: Z', 'Jan 2 2024 10: +1', 'Jan 2 2024 10:20 Z\\0 EST'])
      log(Date.parse(text));`,
  localeCompare: `
    let state = 1;
    const below = (bound) => (state = (state * 48271) % 2147483647) % bound;
    const ascii = Array.from({ length: 95 }, (_, i) => String.fromCharCode(32 + i));
    const word = () => Array.from({ length: below(5) }, () => 'aAbB0019- _'[below(11)]).join('');
    const texts = [...ascii, ...'\\t\\n\\v\\f\\r', ...Array.from({ length: 300 }, word)];
    for (const options of [undefined, { numeric: true }, { sensitivity: 'base' }, { sensitivity: 'accent' }, { sensitivity: 'case', numeric: true }])
      log(texts.toSorted((a, b) => a.localeCompare(b, 'en', options)).join('|'));
    log('a'.localeCompare('B'), 'b'.localeCompare('A'), 'undefined'.localeCompare());`,
});
