import { BUILD_STEP, runTask, type Tasks } from '../run-task.js';

/** Each benchmark prints its result. The options of a script are listed at its top; those in `tools` have `--help`. */
const BENCHMARKS: Tasks = {
  invent: { description: 'accuracy on failures that are composed from a seed', steps: [BUILD_STEP, ['tools/invent/run.mjs']] },
  lookalikes: { description: 'findings for faults that resemble other faults', steps: [BUILD_STEP, ['tools/lookalikes/run.mjs']] },
  'config-differential': {
    description: 'labs on generated AISBF files, compared with the release on the same files',
    steps: [BUILD_STEP, ['tools/config-differential/run.mjs']],
  },
  majority: {
    description: 'findings for node faults at 2 of 3 nodes, and for provider faults at half of the calls',
    steps: [BUILD_STEP, ['tools/majority/run.mjs']],
  },
  'small-files': {
    description: 'findings for the faults that a chat meets, with the small cluster files that people write',
    steps: [BUILD_STEP, ['tools/small-files/run.mjs']],
  },
  'specs-alone': {
    description: 'suspects for each fault of the catalogue, with routes and with a spec in place of each route',
    steps: [BUILD_STEP, ['tools/specs-alone/run.mjs']],
  },
  reproduce: {
    description: 'how many records of `aisbf-check score --records DIR` are enough to reproduce their fault',
    steps: [BUILD_STEP, ['scripts/closed-loop.mjs']],
  },
  diagnosis: { description: 'accuracy on simulated clusters with hidden causes', steps: [['scripts/bench-diagnosis.mjs']] },
  'first-finding': { description: 'time until the first certain finding', steps: [BUILD_STEP, ['tools/first-finding/run.mjs']] },
  sim: { description: 'verdicts of whole gates on simulated clusters, on a virtual clock', steps: [['tools/sim/run.mjs']] },
  steadiness: {
    description: 'verdicts of repeated gates on a healthy, slow and busy cluster',
    steps: [BUILD_STEP, ['tools/steadiness/run.mjs']],
  },
  job: { description: 'duration of a usual run on healthy labs', steps: [BUILD_STEP, ['scripts/bench-job.mjs']] },
  loop: { description: 'diagnose compared with a bare loop of the same requests', steps: [BUILD_STEP, ['scripts/bench.mjs']] },
  'quick-gate': { description: 'gate and gate --quick compared with a curl loop', steps: [BUILD_STEP, ['tools/quick-gate/run.mjs']] },
  peers: { description: 'diagnose compared with Vitest, k6, hurl and pytest', steps: [BUILD_STEP, ['scripts/bench-peers.mjs']] },
  scale: {
    description: 'time and memory to judge the run of a large cluster',
    steps: [['--max-old-space-size=6000', 'scripts/bench-scale.mjs']],
  },
  history: { description: 'time to read a history of 10,000 runs', steps: [BUILD_STEP, ['scripts/bench-history.mjs']] },
  lab: { description: 'time and memory to start a lab on each engine', steps: [BUILD_STEP, ['scripts/bench-lab.mjs']] },
};

/** Runs `npm run bench -- NAME`, and returns its exit code. */
export const main = (args: readonly string[], root: string): number => runTask('bench', BENCHMARKS, args, root);
