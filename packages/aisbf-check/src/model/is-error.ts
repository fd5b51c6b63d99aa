/** Under Jest, an error of Node.js comes from another realm, so `instanceof` misses it. Only `instanceof` finds a DOMException. */
export const isError = (thrown: unknown): thrown is Error =>
  thrown instanceof Error || Object.prototype.toString.call(thrown) === '[object Error]';

/** Returns the message of a thrown value, which need not be an `Error`. */
export const messageOf = (thrown: unknown): string => (isError(thrown) ? thrown.message : String(thrown));
