import type { RunStarted } from '../record/events.js';

const CHECKS_THAT_WRITE = ['shared-database', 'revocation', 'config-convergence'];

/** True if a run was recorded with version 1 of the checks that write to the database. See `CheckContext.legacyWrites`. */
export const hasLegacyWrites = ({ checks }: Pick<RunStarted, 'checks'>): boolean =>
  checks.some(({ id, version }) => version === 1 && CHECKS_THAT_WRITE.includes(id));
