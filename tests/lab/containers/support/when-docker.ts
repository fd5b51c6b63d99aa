import { describe } from 'vitest';
import { dockerEngine } from '../../../../packages/lab/src/docker/docker-engine.js';

const available = await dockerEngine.available();

/** `describe` for what needs the docker engine: in a project that is only run where one responds; where it does not, the suite fails and says why. */
export function describeDocker(name: string, tests: () => void): void {
  describe(available === true ? name : `${name} (${available})`, tests);
}
