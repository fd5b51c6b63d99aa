import { BUILD_STEP, runTask, type Tasks } from '../run-task.js';

const VITEST = ['node_modules/vitest/vitest.mjs', 'run'];

/** Each task rewrites committed files from what the code, or a released node, does today. */
const UPDATES: Tasks = {
  snapshots: {
    description: 'the expected findings of the corpus and of the unit scenarios',
    steps: [
      ['tools/corpus/run.mjs', '--accept'],
      [...VITEST, '--project', 'unit', 'diagnose/rules.test.ts', '-t', 'snapshot', '-u'],
    ],
  },
  outputs: {
    description: 'the command outputs that README.md and docs/reference/playbook.md show',
    steps: [BUILD_STEP, [...VITEST, 'tests/docs/shown-commands.test.ts']],
    env: { AISBF_CHECK_WRITE_DOCS: '1' },
  },
  picture: {
    description: 'the pictures of the nightly page and of Allure',
    steps: [BUILD_STEP, ['node_modules/jiti/lib/jiti-cli.mjs', 'tools/pictures/cli.ts']],
  },
  'healthy-record': {
    description: 'the record of a healthy lab that unit tests replay',
    steps: [BUILD_STEP, ['tools/record-healthy/run.mjs']],
  },
  recordings: { description: 'the responses of a released node in fixtures/recordings', steps: [BUILD_STEP, ['scripts/record.mjs']] },
  contracts: {
    description: 'the results of the contract suite in releases/ and docs/internals/contracts.md',
    steps: [BUILD_STEP, ['scripts/contracts-table.mjs']],
  },
  'config-schemas': {
    description: "the JSON Schemas of AISBF's files in releases/, from the models of the installed releases",
    steps: [['tools/config-schemas/run.mjs']],
  },
  surface: { description: 'the public surface of this commit in fixtures/released', steps: [BUILD_STEP, ['scripts/surface.mjs']] },
};

/** Runs `npm run update -- NAME`, and returns its exit code. */
export const main = (args: readonly string[], root: string): number => runTask('update', UPDATES, args, root);
