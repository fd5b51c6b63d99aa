import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** What takes minutes, the longest first; everything else is done beside it. `npm test` ends with what took longest. */
const SLOW = [
  'tests/lab/released/faults',
  'tests/lab/containers/faults',
  'tests/package/install/from-git',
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
  'tests/integrations/reports/allure',
] as const;

const rank = ({ moduleId }: TestSpecification): number => {
  const found = SLOW.findIndex((folder) => moduleId.includes(`/${folder}`));
  return found === -1 ? SLOW.length : found;
};

/** Starts the long files first, so that no worker sits idle while another is at the last long one. */
export class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const usual = await super.sort(files);
    return usual.toSorted((a, b) => rank(a) - rank(b));
  }
}
