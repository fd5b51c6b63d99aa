/** Matches the name of a header, cookie or query parameter that may hold a secret. */
export const CREDENTIAL_NAME = /key|token|secret|auth|cookie|pass|credential|signature|session|[cx]srf|jwt|^(sig|code)$/i;

/** The HTTP client sets these headers itself, and rejects a request that sets them. */
export const TRANSPORT_HEADERS = ['content-length', 'transfer-encoding', 'connection', 'keep-alive', 'upgrade', 'expect'];
