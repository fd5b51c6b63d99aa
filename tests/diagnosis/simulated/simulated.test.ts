import { describe, expect, test } from 'vitest';
import { SEED } from '../../support/seed.js';
import { engineFindings } from './engine-findings.js';
import { countPathsFound, demands, onlyNoise, tallyOf, worldsOf } from './index.js';

const WORLDS = 25;

/**
 * The minimum number of correct results in 25 worlds, for the engine alone on some rows of the benchmark. The bounds are generous, so that
 * no seed misses them by chance.
 */
const MIN_RIGHT: Readonly<Record<string, number>> = {
  '3x2x6, 1 cause, rate 1': 21,
  '3x2x6, 1 cause, rate 0.5': 14,
  '3x2x6, 2 causes, rate 1': 14,
  '5x3x12, 1 cause, rate 0.5': 18,
  '5x3x12, 2 causes, rate 0.5': 15,
  'one cause, any size and rate: a provider behind rotations': 15,
};

describe('simulated clusters with hidden causes', () => {
  test.each(Object.entries(MIN_RIGHT))('%s', (name, least) => {
    const demand = demands.find((one) => one.name === name);
    if (demand === undefined) throw new Error(`Failed to find the demand '${name}': it has another name. Please correct this test.`);
    const tally = tallyOf(worldsOf(demand, WORLDS, SEED), engineFindings);
    expect(tally.exact).toBeGreaterThanOrEqual(least);
    expect(tally.wrongButSure).toBeLessThanOrEqual(3);
  });

  test('the attribution of diagnose keeps its accuracy on the first row', () => {
    const worlds = demands.slice(0, 1).flatMap((demand) => [...worldsOf(demand, 50, 1)]);
    expect(tallyOf(worlds).exact).toBeGreaterThanOrEqual(46);
  });

  test('locates one and two causes among links and stores', () => {
    expect(countPathsFound(WORLDS, SEED, 1, 1)).toBeGreaterThanOrEqual(22);
    expect(countPathsFound(WORLDS, SEED, 2, 1)).toBeGreaterThanOrEqual(19);
  });

  test('rarely names a suspect if there is no cause, and almost never as certain', () => {
    const tally = tallyOf(worldsOf(onlyNoise, 2 * WORLDS, SEED), engineFindings);
    expect(tally.wrongButSure).toBeLessThanOrEqual(1);
    expect(tally.exact).toBeGreaterThanOrEqual(42);
  });
});
