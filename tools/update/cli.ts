import { BUILD_STEP, runTask, type Tasks, toolStep } from '../run-task.js';

const VITEST = ['node_modules/vitest/vitest.mjs', 'run'];

/** Each task rewrites committed files from what the code, or a released node, does today. */
const UPDATES: Tasks = {
  snapshots: {
    description: 'the expected findings of the edited scenarios, and of the corpus or the records that you name',
    steps: [[...VITEST, 'tests/diagnosis/corpus/rules.test.ts', '-t', 'snapshot', '-u'], toolStep('corpus', '--accept')],
  },
  outputs: {
    description: 'the command outputs that the guides and the pages of findings show',
    steps: [BUILD_STEP, [...VITEST, 'tests/docs/shown-commands.nightly.test.ts', 'tests/docs/finding-pages.test.ts']],
    env: { AISBF_CHECK_WRITE_DOCS: '1' },
  },
  picture: {
    description: 'the pictures of the nightly page and of Allure',
    steps: [BUILD_STEP, toolStep('pictures')],
  },
  'healthy-record': {
    description: 'the record of a healthy lab that unit tests replay',
    steps: [BUILD_STEP, toolStep('record-healthy')],
  },
  'current-records': {
    description: "the corpus's records of today's probes: each native fault, or those that you name",
    steps: [BUILD_STEP, toolStep('record-current')],
  },
  recordings: { description: 'the responses of a released node in fixtures/recordings', steps: [BUILD_STEP, ['scripts/record.mjs']] },
  contracts: {
    description: 'the results of the contract suite in releases/',
    steps: [BUILD_STEP, ['scripts/contracts-table.mjs']],
  },
  'config-schemas': {
    description: "the JSON Schemas of AISBF's files in releases/, from the models of the installed releases",
    steps: [toolStep('config-schemas')],
  },
  version: {
    description: 'the version that you name, in the packages, the chart, the manifests and the manual',
    steps: [toolStep('version')],
  },
  surface: {
    description: 'the newest public surface in fixtures/released, if this commit contains it',
    steps: [BUILD_STEP, [...VITEST, 'tests/package/compatibility/compatibility.test.ts'], toolStep('surface')],
  },
};

/** Runs `npm run update -- NAME`, and returns its exit code. */
export const main = (args: readonly string[], root: string): number => runTask('update', UPDATES, args, root);
