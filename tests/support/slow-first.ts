import { BaseSequencer, type TestSpecification } from 'vitest/node';

const SLOWEST_FIRST = [/\/tests\/lab\/released\//, /\/tests\/incident\//, /\/tests\/(package|symptoms|diagnosis|docs|lab)\//, /./];
const rank = ({ moduleId }: TestSpecification): number => SLOWEST_FIRST.findIndex((folder) => folder.test(moduleId));

/** Starts the folders with slow files first, so that no worker is idle while another runs the last slow file. */
export class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}
