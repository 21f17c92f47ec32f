import { compareWithNode } from './compare-with-node';

compareWithNode(`const { format } = require('util');`, {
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
