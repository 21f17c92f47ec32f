/** The codecs of the field types that only plug-ins use. */

import { counter, type Field, text } from '../../host/base/fields';
import { utf8Length } from '../../host/base/utf8';

const WORD = 0x1_0000_0000;

/** Two's complement. */
export const integerField: Field<number> = {
  ...counter,
  write: (value, writer) => {
    writer.u32(value >>> 0);
    writer.u32(Math.floor(value / WORD));
  },
  read: (reader) => reader.u32() + (reader.u32() | 0) * WORD,
};

const stringify = (value: unknown) => (value === undefined ? '' : JSON.stringify(value));
const parse = (text = ''): unknown => (text === '' ? undefined : JSON.parse(text));

export const jsonField: Field<unknown> = {
  size: (value) => 4 + utf8Length(stringify(value)),
  digest: (value, digest) => {
    digest.addText(stringify(value));
  },
  write: (value, writer) => {
    const text = stringify(value);
    writer.u32(utf8Length(text));
    writer.utf8(text);
  },
  read: (reader) => parse(reader.utf8(reader.u32())),
  plain: (value) => parse(stringify(value)),
};

/** Bytes, one in each character, so that text stays readable in explanations. */
const bytesField = (escaped: RegExp): Field<string> => ({
  ...text(0xffff),
  size: (value) => 2 + value.length,
  write: (value, writer) => {
    writer.u16(value.length);
    writer.narrow(value);
  },
  read: (reader) => reader.narrow(reader.u16()),
  plain(value) {
    const printable = value.replace(
      escaped,
      (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`,
    );
    try {
      return /^[{[]/.test(value) ? parse(printable) : printable;
    } catch {
      return printable;
    }
  },
});

export const datagramField = bytesField(/[^ -~]/g);
export const streamField = bytesField(/[^ -~\t\r\n]/g);
