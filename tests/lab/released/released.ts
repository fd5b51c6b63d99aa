/**
 * Whether tests run on released nodes; their Vitest project sets the variable. A missing installation then fails with the command to
 * run.
 */
export const usesReleasedNodes = process.env['AISBF_CHECK_REAL'] === '1';

/** A released node takes 8 s to start, and up to 50 s on a busy machine. */
export const REAL_TIMEOUT_MS = 300_000;
