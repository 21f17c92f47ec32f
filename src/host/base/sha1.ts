/** Returns the SHA-1 digest (FIPS 180-4) of a string with one character per byte, in hexadecimal. */
export function sha1Hex(bytes: string): string {
  const { length } = bytes;
  const words = new Int32Array((((length + 8) >>> 6) + 1) * 16);
  for (let i = 0; i <= length; i++)
    words[i >>> 2]! |= (i < length ? bytes.charCodeAt(i) : 0x80) << (24 - 8 * (i & 3));
  words[words.length - 2] = length >>> 29;
  words[words.length - 1] = length << 3;

  let state = [0x67452301, 0xefcdab89 | 0, 0x98badcfe | 0, 0x10325476, 0xc3d2e1f0 | 0];
  const w = new Int32Array(80);
  for (let block = 0; block < words.length; block += 16) {
    let [a, b, c, d, e] = state as [number, number, number, number, number];
    for (let t = 0; t < 80; t++) {
      w[t] =
        t < 16 ? words[block + t]! : rotate(w[t - 3]! ^ w[t - 8]! ^ w[t - 14]! ^ w[t - 16]!, 1);
      const next = (rotate(a, 5) + mix(t, b, c, d) + e + w[t]!) | 0;
      e = d;
      d = c;
      c = rotate(b, 30);
      b = a;
      a = next;
    }
    const previous = state;
    state = [a, b, c, d, e].map((word, i) => (word + previous[i]!) | 0);
  }
  return state.map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('');
}

function rotate(word: number, bits: number): number {
  return (word << bits) | (word >>> (32 - bits));
}

/** The logical function of round `t`, plus its constant. */
function mix(t: number, b: number, c: number, d: number): number {
  if (t < 20) return (((b & c) | (~b & d)) + 0x5a827999) | 0;
  if (t < 40) return ((b ^ c ^ d) + 0x6ed9eba1) | 0;
  if (t < 60) return (((b & c) | (b & d) | (c & d)) + (0x8f1bbcdc | 0)) | 0;
  return ((b ^ c ^ d) + (0xca62c1d6 | 0)) | 0;
}
