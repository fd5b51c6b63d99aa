/** Whether this is the project of released nodes, which sets it. What is not installed then fails and says what to run. */
export const realSent = process.env['AISBF_CHECK_REAL'] === '1';

/** A released node takes 8 s to start, and up to 50 s on a busy machine. */
export const REAL_TIMEOUT_MS = 300_000;
