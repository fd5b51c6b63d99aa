import { describe } from 'vitest';
import { dockerEngine } from '../../../../packages/lab/src/engines/docker/docker-engine.js';

const available = await dockerEngine.available();

/**
 * Defines a suite that needs Docker. Its project runs only where an engine responds; otherwise the suite fails, with the reason in its
 * title.
 */
export function describeDocker(name: string, tests: () => void): void {
  describe(available === true ? name : `${name} (${available})`, tests);
}
