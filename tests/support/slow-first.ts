import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** The files that take minutes, slowest first. `npm test` prints the slowest files at its end. */
const SLOW_PATHS = [
  'tests/lab/released/faults',
  'tests/lab/containers/faults',
  'tests/package/entry-points/',
  'tests/package/install/from-git',
  'tests/package/install/readme',
  'tests/package/new-user/',
  'tests/diagnosis/faults/slow-faults',
  'tests/symptoms/',
  'tests/contract/contract',
  'tests/diagnosis/corpus/corpus',
  'tests/lab/released/',
  'tests/integrations/github/',
  'tests/package/install/',
  'tests/probe/bad-targets/',
  'tests/diagnosis/faults/',
  'tests/diagnosis/clusters/',
  'tests/lab/containers/',
  'tests/lab/',
  'tests/probe/grants',
  'tests/docs/shown-commands',
  'tests/cli/run',
  'tests/cli/rollout',
  'tests/package/compatibility/',
  'tests/probe/simulation',
  'tests/integrations/reports/allure',
] as const;

const rank = ({ moduleId }: TestSpecification): number => {
  const found = SLOW_PATHS.findIndex((folder) => moduleId.includes(`/${folder}`));
  return found === -1 ? SLOW_PATHS.length : found;
};

/** Starts the slow files first, so that no worker is idle while another runs the last slow file. */
export class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const usual = await super.sort(files);
    return usual.toSorted((a, b) => rank(a) - rank(b));
  }
}
