/** The seed of property tests and of random names. Set `AISBF_CHECK_SEED` to measure on a seed that no fix was made on. */
export const SEED = Number(process.env['AISBF_CHECK_SEED'] ?? 1);
