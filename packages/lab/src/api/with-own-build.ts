import { ownBuild } from '../components/nodes/released/installation.js';
import type { LabOptions } from '../model/lab-options.js';
import { LabUsageError } from '../support/errors.js';

type NodeOptions = Pick<LabOptions, 'python' | 'nodeKind' | 'release' | 'engine' | 'containers'>;

/**
 * Adds what the option `python` implies: real nodes of that environment's release, as local processes.
 * @throws LabUsageError if the environment has no AISBF, or if another option contradicts it
 */
export function withOwnBuild<Options extends NodeOptions>(options: Options): Options & NodeOptions {
  const { python, nodeKind, engine, containers } = options;
  if (python === undefined) return options;
  const contradiction = (why: string) => new LabUsageError(`Failed to plan the lab: --python ${why}. Please omit one of the two options.`);
  if (nodeKind === 'fake') throw contradiction('runs AISBF itself, not fake nodes');
  if (engine === 'docker' || containers !== undefined) throw contradiction('runs local processes, not containers');
  const { release } = ownBuild(python);
  if ((options.release ?? release) !== release) throw contradiction(`has AISBF ${release}, not the release ${options.release}`);
  return { ...options, nodeKind: 'real', engine: 'native', release };
}
