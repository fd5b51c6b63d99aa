import { BUILD_STEP, runTask, type Tasks, toolStep } from '../run-task.js';

/** Each benchmark prints its result. The options of a script are listed at its top; those in `tools` have `--help`. */
const BENCHMARKS: Tasks = {
  invent: { description: 'accuracy on failures that are composed from a seed', steps: [BUILD_STEP, toolStep('invent')] },
  lookalikes: { description: 'findings for faults that resemble other faults', steps: [BUILD_STEP, toolStep('lookalikes')] },
  'config-differential': {
    description: 'labs on generated AISBF files, compared with the release on the same files',
    steps: [BUILD_STEP, toolStep('config-differential')],
  },
  diagnosis: { description: 'accuracy on simulated clusters with hidden causes', steps: [BUILD_STEP, ['scripts/bench-diagnosis.mjs']] },
  sim: { description: 'verdicts of whole gates on simulated clusters, on a virtual clock', steps: [toolStep('sim')] },
  harm: { description: 'the same simulated traffic of applications, with a gate and without one', steps: [toolStep('sim/harm')] },
  'quick-gate': { description: 'gate and gate --quick compared with a curl loop', steps: [BUILD_STEP, toolStep('quick-gate')] },
  'suite-cost': {
    description: 'calls of providers and time of 20 chat specs, compared with a plain client',
    steps: [BUILD_STEP, toolStep('suite-cost')],
  },
  'your-tests': {
    description: "chats and time of a gate with a team's own tests, compared with running them by hand",
    steps: [BUILD_STEP, toolStep('your-tests')],
  },
  'many-specs': {
    description: 'CPU time and memory of a gate with 400 chat specs on 30 nodes',
    steps: [BUILD_STEP, toolStep('many-specs')],
  },
  loop: { description: 'diagnose compared with a bare loop of the same requests', steps: [BUILD_STEP, ['scripts/bench.mjs']] },
  scale: {
    description: 'time and memory to judge the run of a large cluster',
    steps: [BUILD_STEP, ['--max-old-space-size=6000', 'scripts/bench-scale.mjs']],
  },
};

/** Runs `npm run bench -- NAME`, and returns its exit code. */
export const main = (args: readonly string[], root: string): number => runTask('bench', BENCHMARKS, args, root);
