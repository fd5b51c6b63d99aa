import { isEqual, omit } from 'es-toolkit';
import { routeFiles } from '../../generated-files/build-setup.js';
import type { Lab } from '../../model/lab.js';
import type { LabOptions } from '../../model/lab-options.js';
import type { RecordedShape } from '../../team-files/run-record/recorded-shape.js';
import { faultName, possibleFaults } from './candidates.js';
import type { RecordedResults } from './recorded-findings.js';
import { ReusableLab } from './reusable-lab.js';
import { type Attempt, runTrial, type TrialSetup } from './trial.js';

/** All that a search needs of a lab. */
export interface SearchLab extends AsyncDisposable {
  runTrial(setup: TrialSetup, recorded: RecordedResults, signal: AbortSignal): Promise<Attempt>;
  /** Returns the fault that turns the files of a healthy lab into exactly those that the nodes have. */
  faultBehindRoutes(): Promise<string | undefined>;
}

function faultBehindRoutes(lab: Lab): string | undefined {
  if (lab.spec.nodeRoutes === undefined) return undefined;
  const healthyFiles = routeFiles(lab.spec);
  const match = possibleFaults(omit(lab.spec, ['nodeRoutes']), lab).find(({ fault, target }) => {
    const { touches, previewSetup } = fault.on(lab, target);
    return lab.nodes.every(({ spec, setup }) => {
      const healthy = { ...setup.current(), ...healthyFiles };
      return isEqual(touches.includes(spec.id) ? previewSetup?.(healthy) : healthy, setup.current());
    });
  });
  return match && faultName(match);
}

/** The lab starts with the first trial, and is reused for the others. */
export function createSearchLab(shape: RecordedShape, options: Pick<LabOptions, 'engine' | 'nodeKind' | 'python'>): SearchLab {
  const { spec, undeclared, upstreamHeader, script = [] } = shape;
  const lab = new ReusableLab({ shape: { spec, undeclared }, upstreamHeader, script, ...options });
  return {
    runTrial: async (setup, recorded, signal) => runTrial(await lab.get(), setup, recorded, signal),
    faultBehindRoutes: async () => faultBehindRoutes(await lab.get()),
    [Symbol.asyncDispose]: () => lab.drop(),
  };
}
