/**
 * Whether tests run on released nodes; their Vitest project sets the variable. A missing installation then fails with the command to
 * run.
 */
export const usesReleasedNodes = process.env['AISBF_CHECK_REAL'] === '1';
