/**
 * The names in Node.js that the leak guard does not forbid. An owner that is listed here has been
 * reviewed member by member. Any other is listed as a whole, under `globalThis` or `modules`.
 */

const PURE_GLOBALS = `Object Function Array Number parseFloat parseInt Infinity NaN undefined Boolean
  String Symbol RegExp Error AggregateError EvalError RangeError ReferenceError SyntaxError TypeError
  URIError SuppressedError globalThis global JSON ArrayBuffer SharedArrayBuffer Atomics Uint8Array
  Int8Array Uint16Array Int16Array Uint32Array Int32Array BigUint64Array BigInt64Array
  Uint8ClampedArray Float16Array Float32Array Float64Array DataView Map BigInt Set Iterator WeakMap
  WeakSet Proxy Reflect decodeURI decodeURIComponent encodeURI encodeURIComponent escape unescape eval
  isFinite isNaN Buffer URL URLSearchParams URLPattern DOMException QuotaExceededError AbortController
  Event EventTarget CustomEvent MessageEvent CloseEvent ErrorEvent TextEncoder TextDecoder
  structuredClone atob btoa FormData Headers DisposableStack WebAssembly console`;

/** They deliver their results in promises or events, which do not arrive during a run. */
const ASYNC_GLOBALS = `TransformStream TransformStreamDefaultController WritableStream
  WritableStreamDefaultController WritableStreamDefaultWriter ReadableStream
  ReadableStreamDefaultReader ReadableStreamBYOBReader ReadableStreamBYOBRequest
  ReadableByteStreamController ReadableStreamDefaultController ByteLengthQueuingStrategy
  CountQueuingStrategy TextEncoderStream TextDecoderStream CompressionStream DecompressionStream Blob
  File Request Response AsyncDisposableStack WebSocket MessageChannel BroadcastChannel`;

const PERFORMANCE_CLASSES = `Performance PerformanceEntry PerformanceMark PerformanceMeasure
  PerformanceObserver PerformanceObserverEntryList PerformanceResourceTiming`;
const CLEAR = 'clearTimeout clearInterval clearImmediate';

/** They cancel or describe what only a forbidden function creates. */
const DEPENDENT_GLOBALS = `${CLEAR} ${PERFORMANCE_CLASSES} MessagePort Crypto CryptoKey SubtleCrypto
  Navigator Storage`;

const PURE_MODULES = `assert assert/strict async_hooks buffer console constants diagnostics_channel
  domain events path path/posix path/win32 punycode querystring readline stream string_decoder sys url
  util util/types vm zlib`;

/** They work through promises, or through the forbidden entry points of sockets and processes. */
const ASYNC_MODULES = `_http_agent _http_client _http_common _http_incoming _http_outgoing _http_server
  _tls_common _tls_wrap cluster dgram dns dns/promises fs/promises http http2 https net tls
  readline/promises stream/consumers stream/promises stream/web timers/promises worker_threads`;

/** They can load a constant or help with debugging. A repeated run shows if they affect the result. */
const TOOL_MODULES = `fs module inspector inspector/promises repl trace_events tty v8 wasi node:ffi
  node:sea node:sqlite node:test node:test/reporters`;

export const REVIEWED: Readonly<Record<string, string>> = {
  globalThis: `${PURE_GLOBALS} ${ASYNC_GLOBALS} ${DEPENDENT_GLOBALS} Math Temporal AbortSignal process`,
  modules: `${PURE_MODULES} ${ASYNC_MODULES} ${TOOL_MODULES} child_process crypto os perf_hooks process
    timers`,
  Math: `abs ceil clz32 floor f16round fround imul max min round sign sqrt trunc E LN10 LN2 LOG10E LOG2E
    PI SQRT1_2 SQRT2`,
  Temporal: `Now PlainDate PlainTime PlainDateTime ZonedDateTime Duration Instant PlainYearMonth
    PlainMonthDay`,
  'Temporal.Now': '',
  AbortSignal: 'length name prototype abort any',
  process: `version versions arch platform release moduleLoadList binding domain exitCode config dlopen
    reallyExit loadEnvFile kill ref unref finalization openStdin allowedNodeEnvironmentFlags features
    setUncaughtExceptionCaptureCallback addUncaughtExceptionCaptureCallback
    hasUncaughtExceptionCaptureCallback emitWarning sourceMapsEnabled setSourceMapsEnabled
    getBuiltinModule stdout stdin stderr abort umask initgroups setgroups setegid seteuid setgid setuid
    env title argv execArgv pid ppid execPath debugPort argv0 report mainModule`,
  'node:child_process': 'ChildProcess',
  'node:crypto': `argon2 argon2Sync checkPrime checkPrimeSync createCipheriv createDecipheriv createHash
    createHmac createMac createPrivateKey createPublicKey createSecretKey createSign createVerify
    diffieHellman getCiphers getCipherInfo getCurves getHashes getMacs hkdf hkdfSync parsePKCS12 pbkdf2
    pbkdf2Sync privateDecrypt privateEncrypt publicDecrypt publicEncrypt scrypt scryptSync sign
    setEngine timingSafeEqual getFips setFips verify hash decapsulate Certificate Cipheriv Decipheriv
    DiffieHellman DiffieHellmanGroup ECDH Hash Hmac KeyObject Sign Verify X509Certificate secureHeapUsed
    fips constants webcrypto subtle getRandomValues`,
  'node:os': 'endianness setPriority constants EOL devNull',
  'node:perf_hooks': `${PERFORMANCE_CLASSES} monitorEventLoopDelay timerify createHistogram
    createSlidingWindowHistogram importHistogram performance constants`,
  'node:timers': `${CLEAR} promises`,
};
