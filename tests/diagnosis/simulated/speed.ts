import { attributeRemainder } from '../../../packages/aisbf-check/src/diagnose/locate/cases/attribution.js';
import type { Size } from './cluster.js';
import { testCasesOf } from './locate-world.js';
import { worldOf } from './world.js';

const SIZES: readonly Size[] = [
  [200, 5, 10],
  [200, 10, 50],
];

export interface Speed {
  readonly observations: number;
  readonly rate: number;
  readonly seconds: number;
}

/** Measures the CPU time to locate two causes among about 10,000 and 100,000 observations. It takes the best of `runs`. */
export function measureSpeed(seed: number, runs: number): readonly Speed[] {
  return SIZES.flatMap((size) =>
    [1, 0.5, 0.2].flatMap((rate) => {
      const world = worldOf(seed, { size, repeats: 1, causes: 2, noise: 0.02, rate });
      if (world === undefined) return [];
      const observations = testCasesOf(world.outcomes);
      const times = Array.from({ length: runs }, () => {
        const start = process.cpuUsage();
        attributeRemainder(observations);
        const { user, system } = process.cpuUsage(start);
        return (user + system) / 1_000_000;
      });
      return { observations: observations.length, rate, seconds: Math.min(...times) };
    }),
  );
}
