import { InputError } from './input-error';

/** Returns UTF-8, unless a file starts with the byte-order mark of UTF-16, as PowerShell writes it. */
export function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return 'UTF-16LE';
  return first === 0xfe && second === 0xff ? 'UTF-16BE' : 'UTF-8';
}

/** @throws InputError with the line and column of the first invalid byte sequence */
export function decodeText(file: string, bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const [valid = ''] = new TextDecoder(encoding).decode(bytes).split('\ufffd', 1);
    const lines = valid.split(/\r\n|\n|\r/);
    const place = `${file}:${lines.length}:${lines.at(-1)!.length + 1}`;
    throw new InputError(place, `not ${encoding} text: save the file as UTF-8`);
  }
}
