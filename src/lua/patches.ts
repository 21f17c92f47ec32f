/**
 * Makes the module compute what Redis computes on x86-64. In the module, `long`, `size_t` and
 * `ptrdiff_t` have 32 bits, and a cast from a double saturates. Like those in `c-api.ts`, the numbers
 * of functions and locals belong to one build; `wasm2wat` shows the code around each patch.
 */

import type { Patch } from './assembly';
import { FUNCTION_INDEXES } from './c-api';
import { SCRATCH } from './instrument';

// prettier-ignore
const C = {
  lua_tointeger: 68, lua_pushinteger: 76, luaL_checknumber: 251, luaL_checkinteger: 252,
  luaL_optinteger: 253, luaB_tonumber: 293, str_byte: 317, str_find_aux: 322, str_format: 323, str_sub: 335,
  math_frexp: 350, math_random: 359, json_append_data: 371, mp_encode_lua_type: 387,
  mp_decode_to_lua_type: 390, mp_unpack_one: 394, mp_unpack_limit: 395,
  b_pack: 398, optsize: 399, b_unpack: 401, b_size: 402, srand: 467, strtoul: 491,
};

const FLOAT = `global.get ${SCRATCH.float}`;
const SET_FLOAT = `global.set ${SCRATCH.float}`;
/** Carries a 64-bit value past code that has only 32 bits for it. */
const WIDE = `global.get ${SCRATCH.integer}`;
const SET_WIDE = `global.set ${SCRATCH.integer}`;
const PUSH_NUMBER = `call ${FUNCTION_INDEXES.lua_pushnumber}`;

/** Casts from a double. On x86-64, NaN and any number out of range become the lowest integer. */
const TO_INT = `${SET_FLOAT} ${FLOAT} i32.trunc_sat_f64_s i32.const -2147483648
  ${FLOAT} f64.const 2147483648 f64.lt select`;
const TO_LONG = `${SET_FLOAT} ${FLOAT} i64.trunc_sat_f64_s i64.const -9223372036854775808
  ${FLOAT} f64.const 9223372036854775808 f64.lt select`;
/** GCC's cast is the signed one below 2^63, and gives 0 from 2^64. */
const TO_UNSIGNED_LONG = `${TO_LONG} ${SET_WIDE}
  ${FLOAT} i64.trunc_sat_f64_u i64.const 0 ${FLOAT} f64.const 18446744073709551616 f64.lt select
  ${WIDE} ${FLOAT} f64.const 9223372036854775808 f64.ge select`;
/** No string has 2^31 bytes, so the nearest 32-bit position has the same effect. */
const CLAMPED_WIDE = `${WIDE} f64.convert_i64_s i32.trunc_sat_f64_s`;

function patch(functions: number | number[], find: string, replace: string): Patch {
  return { functions: [functions].flat(), find, replace };
}

/** Most functions cast an integer argument to `int`, which wraps. Positions in strings do not. */
const ARGUMENTS = [
  patch(C.lua_tointeger, 'i32.trunc_sat_f64_s', `${TO_LONG} ${SET_WIDE} ${WIDE} i32.wrap_i64`),
  patch([C.str_sub, C.mp_unpack_limit], `call ${C.luaL_checkinteger}`, `$& drop ${CLAMPED_WIDE}`),
  // `WIDE` keeps the default if the argument is absent.
  patch(
    [C.str_sub, C.str_byte, C.str_find_aux, C.mp_unpack_one, C.mp_unpack_limit, C.b_unpack],
    `call ${C.luaL_optinteger}`,
    `i64.extend_i32_s ${SET_WIDE} i32.const 0 $& drop ${CLAMPED_WIDE}`,
  ),
];

const STRING_FORMAT = [
  // The length modifier `l` becomes `j`. The offsets are those of `%d`, `%u` and `%c`.
  patch(C.str_format, 'i32.const 108', 'i32.const 106'),
  patch(C.str_format, 'i32.trunc_sat_f64_s i32.store 2 32', `${TO_LONG} i64.store 3 32`),
  patch(C.str_format, 'i32.trunc_sat_f64_u i32.store 2 48', `${TO_UNSIGNED_LONG} i64.store 3 48`),
  patch(C.str_format, 'i32.trunc_sat_f64_s i32.store 2 16', `${TO_INT} i32.store 2 16`),
];

/** `tonumber` with a base. */
const TO_NUMBER = [
  patch(C.strtoul, 'i64.const 4294967295', 'i64.const -1'),
  patch(C.strtoul, 'local.get 12 i32.wrap_i64', `local.get 12 ${SET_WIDE} $&`),
  patch(C.luaB_tonumber, 'local.get 4 f64.convert_i32_u', `${WIDE} f64.convert_i64_u`),
];

const MATH = [
  // The module's C library leaves the exponent of an infinity or NaN uninitialized.
  patch(C.math_frexp, `call ${C.luaL_checknumber}`, '$& local.get 1 i32.const 0 i32.store 2 12'),
  // Redis uses the generator `lrand48`, which differs from the module's only in its constants.
  patch(C.math_random, 'i64.const 6364136223846793005', 'i64.const 0x5deece66d'),
  patch(C.math_random, 'i64.const 1 i64.add', 'i64.const 11 i64.add'),
  patch(C.math_random, 'i64.const 33 i64.shr_u', 'i64.const 16 i64.shl $&'),
  patch(
    C.srand,
    'i32.const 1 i32.sub i64.extend_i32_u',
    'i64.extend_i32_u i64.const 16 i64.shl i64.const 0x330e i64.or',
  ),
];

const SERIALIZERS = [
  // The highest index of a table, which decides whether the table is an array.
  patch(C.json_append_data, 'i32.trunc_sat_f64_s', TO_INT),
  // A number is packed as an integer only if it survives the cast.
  patch(
    C.mp_encode_lua_type,
    'f64.trunc f64.ne br_if 0 local.get 0',
    `${TO_LONG} f64.convert_i64_s f64.ne br_if 0 local.get 0`,
  ),
  // 64-bit Redis unpacks a uint64 as a signed number.
  patch(C.mp_decode_to_lua_type, 'f64.convert_i64_u', 'f64.convert_i64_s'),
];

/**
 * Runs `body` for each byte of a `struct` integer, with the byte's offset in local 6.
 * @param size the local that holds the number of bytes
 * @param isForward code that tells whether to start with the first byte
 * @param counter a local that is not in use
 */
function forEachByte(size: number, isForward: string, counter: number, body: string): string {
  return `i32.const 0 local.set ${counter} block loop
    local.get ${counter} local.get ${size} i32.eq br_if 1
    local.get ${counter}
    local.get ${size} local.get ${counter} i32.const 1 i32.add local.tee ${counter} i32.sub
    ${isForward} select local.set 6
    ${body} br 0 end end`;
}

/** Local 12 is the number, 4 the size and 3 is 1 for little-endian. The buffer is in the frame. */
const PUT_INTEGER = `local.get 12 ${TO_UNSIGNED_LONG} ${SET_WIDE} ${forEachByte(
  4,
  'local.get 3',
  2,
  `local.get 1 local.get 6 i32.add ${WIDE} i64.store8 0 1056
   ${WIDE} i64.const 8 i64.shr_u ${SET_WIDE}`,
)}`;
const SIGN_MASK = `i64.const -1
  local.get 3 i32.const 3 i32.shl i32.const 1 i32.sub i64.extend_i32_s i64.shl`;
/** Local 7 is the address, 3 the size and 13 the option, which is in upper case if unsigned. */
const GET_INTEGER = `i64.const 0 ${SET_WIDE} ${forEachByte(
  3,
  'local.get 2 i32.load 2 24 i32.const 0 i32.eq',
  4,
  `${WIDE} i64.const 8 i64.shl local.get 7 local.get 6 i32.add i64.load8_u 0 0 i64.or ${SET_WIDE}`,
)}
  ${WIDE} f64.convert_i64_u
  ${WIDE} ${SIGN_MASK} i64.or ${WIDE} ${WIDE} ${SIGN_MASK} i64.and i64.const 0 i64.ne select
  f64.convert_i64_s local.get 13 i32.const 96 i32.le_u select`;

const STRUCT = [
  // The size of `l`, `L` and `T`. The option `f` (102) shares their branch.
  patch(
    C.optsize,
    'i32.const 4 local.set 3 br 4',
    'i32.const 4 i32.const 8 local.get 1 i32.const 102 i32.eq select local.set 3 br 4',
  ),
  // The branch skips the code for 32 bits.
  patch(C.b_pack, 'select local.set 2 block', `$& ${PUT_INTEGER} br 0`),
  patch(
    C.b_unpack,
    `f64.convert_i32_s end ${PUSH_NUMBER}`,
    `f64.convert_i32_s end drop ${GET_INTEGER} ${PUSH_NUMBER}`,
  ),
  // The length for `c0`.
  patch(
    C.b_unpack,
    'local.get 14 i32.trunc_sat_f64_u',
    `local.get 14 ${TO_UNSIGNED_LONG} f64.convert_i64_u i32.trunc_sat_f64_u`,
  ),
  // The final position. With an empty format it is the argument, which is still in `WIDE`.
  patch(
    C.b_unpack,
    `else local.get 6 end call ${C.lua_pushinteger}`,
    `i64.extend_i32_u ${SET_WIDE} i32.const 0 else i32.const 0 end
     drop ${WIDE} f64.convert_i64_s ${PUSH_NUMBER}`,
  ),
  // The total size.
  patch(C.b_size, 'i32.const 1 i32.store 2 12', `$& i64.const 0 ${SET_WIDE}`),
  patch(
    C.b_size,
    'local.get 1 local.get 5 i32.add',
    `local.get 1 local.get 3 i32.add i64.extend_i32_u ${WIDE} i64.add ${SET_WIDE} $&`,
  ),
  patch(
    C.b_size,
    `local.get 5 call ${C.lua_pushinteger}`,
    `${WIDE} f64.convert_i64_s ${PUSH_NUMBER}`,
  ),
];

export const PATCHES = [ARGUMENTS, STRING_FORMAT, TO_NUMBER, MATH, SERIALIZERS, STRUCT].flat();
