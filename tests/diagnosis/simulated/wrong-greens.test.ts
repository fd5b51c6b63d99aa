import { afterAll, expect, test } from 'vitest';
import { OF_VITEST } from '../../../packages/aisbf-check/src/vitest/session-run.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';
import { drawBrokenCluster } from './wrong-greens.js';

const SEEDS = 60;
const FIRST_SEED = Number(process.env['AISBF_CHECK_FIRST_SEED'] ?? 0);

const simulator = await startSimulator(process.cwd(), process.env['AISBF_CHECK_CHECKOUT']);
afterAll(simulator.stop);

test('the same clusters without their faults pass without a finding, with and without --quick', async () => {
  const others: string[] = [];
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS / 2; seed++) {
    const { scenario } = drawBrokenCluster(seed);
    const { exitCode, findings } = await simulator.run({
      ...scenario,
      behaviours: [],
      clientRequests: [],
      options: { quick: seed % 2 === 0 },
    });
    if (exitCode !== 0 || findings.length > 0) others.push(`${seed}: exit code ${exitCode}, ${findings.map(({ title }) => title)}`);
  }
  expect(others).toEqual([]);
});

const RUNS = {
  'a full gate': { quick: false },
  'a quick gate': { quick: true },
  "README's Vitest configuration": { quick: false, ...OF_VITEST },
};

test.for(Object.entries(RUNS))("%s does not exit with 0 if a plain client's declared request fails", async ([, options], { annotate }) => {
  const [failing, exempt, wronglyGreen]: [number[], number[], number[]] = [[], [], []];
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
    const { scenario, exemption } = drawBrokenCluster(seed);
    const { exitCode, clientChats } = await simulator.run({ ...scenario, options });
    if (clientChats.every(({ hasRightReply }) => hasRightReply)) continue;
    failing.push(seed);
    if (exemption !== undefined) exempt.push(seed);
    else if (exitCode === 0) wronglyGreen.push(seed);
  }
  await annotate(`the client fails in ${failing.length} of ${SEEDS} seeds, of which ${exempt.length} are exempt`);
  expect(wronglyGreen).toEqual([]);
  expect(failing.length - exempt.length).toBeGreaterThan(SEEDS / 3);
});
