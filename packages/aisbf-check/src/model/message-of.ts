/** Returns the message of a thrown value, which need not be an `Error`. */
export const messageOf = (thrown: unknown): string => (Error.isError(thrown) ? thrown.message : String(thrown));
