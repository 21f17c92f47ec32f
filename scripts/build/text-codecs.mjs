/** The bundler puts these in place of the globals, which Jest's jsdom environment does not have. */
export { TextDecoder, TextEncoder } from 'node:util';
