/**
 * The message with which a probe records that a store accepts an account only over TLS. The diagnosis looks for it in stored records, so it is
 * part of their format and must not be reworded.
 */
export const TLS_ONLY = 'the server takes this account over TLS only';
