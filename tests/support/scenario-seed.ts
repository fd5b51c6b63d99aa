import { randomBytes } from 'node:crypto';

/** Returns a random seed, or the value of `AISBF_CHECK_SEED` to repeat an earlier run. */
export function scenarioSeed(): number {
  const given = process.env['AISBF_CHECK_SEED'];
  return given === undefined ? randomBytes(4).readUInt32BE() : Number(given);
}
