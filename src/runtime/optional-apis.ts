/** The unsupported APIs that look absent to code that tests for them. */

/**
 * Packages test for these and have a fallback, because not every release that they run on has them.
 * A name must be distinctive, since the compiler recognizes it on any object. An unsupported API that
 * is not listed looks present, and stops the run when it is used.
 */
export const OPTIONAL_NAMES: ReadonlySet<string> = new Set(
  `Assert BoundSocket BoundedChannel DOMStorage JSTag NetworkResources PRIVATE_RANGES
  QuotaExceededError ReadableStreamTee Storage SuspendError Suspending URLPattern Utf8Stream ZipBuffer
  ZipEntry ZipFile ZstdCompress ZstdDecompress addAddresses addCIDR addCIDRs
  addUncaughtExceptionCaptureCallback argon2 argon2Sync bindSync boundedChannel connectSync
  convertProcessSignalToExitCode crc32c createMac createSlidingWindowHistogram createZipArchive
  createZipArchiveSync createZstdCompress createZstdDecompress debounce decapsulate decapsulateBits
  decapsulateKey diff enableCompileCache encapsulate encapsulateBits encapsulateKey execve
  fileURLToPathBuffer finalization findPackageJSON flushCompileCache getCACertificates getCallSites
  getCertificateCompressionAlgorithms getCompileCacheDir getCppHeapStatistics getMacs
  getMaxZipContentSize getSourceMapsSupport getSystemErrorMessage getTypeOfService glob globSync
  importHistogram initMessageEvent isFloat16Array isLatin1 isMarkedAsUntransferable
  isStringOneByteRepresentation isValidHeaderName isValidHeaderValue locks
  markPromiseAsHandled mkstemp mkstempSync openAsBlobSync parsePKCS12 promising
  randomUUIDv7 registerHooks resolveTlsa sessionStorage setDefaultCACertificates setGlobalProxyFromEnv
  setHeapProfileNearHeapLimit setMaxZipContentSize setSourceMapsSupport setTraceSigInt
  setTypeOfService startCpuProfile startHeapProfile stringLength stripTypeScriptTypes supports
  textStream threadCpuUsage throttle toCryptoKey websocketMask websocketUnmask
  withStoreScope writeKnownBuffer zipFiles zstdCompress zstdCompressSync
  zstdDecompress zstdDecompressSync`.split(/\s+/),
);

/** What the Node.js that compiled a program has beyond `process/node-api.json`. */
export interface Additions {
  /** The `members` of a `Shape`, by the path of their owner, such as `net.Socket.prototype`. */
  readonly members: Readonly<Record<string, Record<string, string>>>;
  /** Those of their names that no other member has. They extend `OPTIONAL_NAMES`. */
  readonly optional: readonly string[];
}
