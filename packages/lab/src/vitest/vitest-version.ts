import { createRequire } from 'node:module';
import { LabUsageError } from '../support/errors.js';

const MIN_MAJOR = 5;

/** The peer range admits an older Vitest, because npm would otherwise refuse to install the commands beside it. */
export function assertCurrentVitest(): void {
  const { version }: { version: string } = createRequire(import.meta.url)('vitest/package.json');
  if (Number.parseInt(version, 10) < MIN_MAJOR)
    throw new LabUsageError(
      `Failed to define the lab's tests: Vitest ${version} is too old. Please update to Vitest ${MIN_MAJOR}, or call startLab.`,
    );
}
