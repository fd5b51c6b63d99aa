import type { Assessment } from 'aisbf-check/runs';
import { startLab } from '../../../api/start-lab.js';
import { ownBuild } from '../../../components/nodes/released/installation.js';
import type { LabOptions } from '../../../model/lab-options.js';
import type { RecordedShape } from '../../../team-files/run-record/recorded-shape.js';
import { runChecksById } from './run-checks.js';

/** Runs checks on a lab that has none of the team's files. The result is undefined if that lab cannot run. */
export type RunControl = (checks: readonly string[], release: string) => Promise<Assessment | undefined>;

/** @param shape the recorded cluster with the lab's own settings and routes */
export function createControlRunner(
  shape: RecordedShape,
  { python, ...options }: Pick<LabOptions, 'engine' | 'nodeKind' | 'python' | 'log'>,
): RunControl {
  const { spec, undeclared, upstreamHeader, script = [] } = shape;
  return async (checks, release) => {
    options.log?.(`Running the failed checks on AISBF ${release} without your files, as a control.`);
    const own = python !== undefined && ownBuild(python).release === release && { python };
    try {
      await using lab = await startLab({ ...options, ...own, shape: { spec: { ...spec, release }, undeclared }, upstreamHeader, script });
      return await runChecksById(lab, checks);
    } catch (error) {
      options.log?.(`The control did not run. ${error instanceof Error ? error.message : String(error)}`);
      return undefined;
    }
  };
}
