// Which projects of vitest.config.ts `npm test` runs. What it does not run is named with its reason.

import { canTestDeployment } from './setup-deploy.mjs';

/** Beside `unit` and `labs`, which always run. These run where they are named, and with `--all` unless they are nightly. */
const PROJECTS = {
  faults: { needs: [] },
  deploy: { needs: ['deployment'] },
  containers: { needs: ['docker'] },
  released: { needs: ['released'] },
  'released-containers': { needs: ['released', 'docker'] },
  pairs: { needs: [], isNightly: true },
};

/** True, or what this machine lacks. Compiled code tells, so it is asked for after the build only. */
const CAN = {
  async docker() {
    const { dockerEngine } = await import('../packages/lab/dist/docker/docker-engine.js');
    return dockerEngine.available();
  },
  async released() {
    const { installed } = await import('../packages/lab/dist/real/places.js');
    const { DEFAULT_RELEASE } = await import('../packages/fake-aisbf/dist/releases.js');
    return installed(DEFAULT_RELEASE);
  },
  async deployment() {
    return canTestDeployment();
  },
};

async function lackOf(needs, can) {
  for (const need of needs) {
    const answer = await can[need]();
    if (answer !== true) return answer;
  }
  return undefined;
}

/**
 * @returns every project with `run`; where it does not, `why`, and `fault` where it was named, or is part of `--all` in CI
 */
export async function chooseProjects({ named = [], all = false, isCi = false }, can = CAN) {
  const unknown = named.filter((name) => !(name in PROJECTS));
  if (unknown.length > 0) {
    throw new Error(`Failed to choose tests: there is no ${unknown.join(', ')}. Please take some of ${Object.keys(PROJECTS).join(', ')}.`);
  }
  const always = ['unit', 'labs'].map((name) => ({ name, run: true }));
  const others = Object.entries(PROJECTS).map(async ([name, { needs, isNightly }]) => {
    const isNamed = named.includes(name);
    const isWanted = isNamed || (all && !isNightly);
    if (!isWanted) return { name, run: false, fault: false, why: `npm test -- --with ${name} runs it` };
    const why = await lackOf(needs, can);
    return why === undefined ? { name, run: true } : { name, run: false, fault: isNamed || isCi, why };
  });
  return [...always, ...(await Promise.all(others))];
}
