import { uniq } from 'es-toolkit';
import { pickerOf, randomOf } from '../world/draw.js';
import { drawScenario, mainRouteOf } from './draw.js';
import { ONLY_USER } from './files.js';
import { modelsOf, providerOf, type Scenario } from './scenario.js';

/** The default pace needs this many calls a minute of each provider, with its resets. */
const SPARE_CALLS = 45;

/** The application sends this many requests in any minute. */
const APPLICATION_CALLS = 5;

/** Without a global token, a run sends a stream only if its spec insists. */
const asUser = (spec: object): object => ({
  ...spec,
  as: 'admin',
  ...(JSON.stringify(spec).includes('"stream":true') && { forceStream: true }),
});

export const withoutGlobalToken = (scenario: Scenario): Scenario => ({ ...scenario, file: ONLY_USER, specs: scenario.specs.map(asUser) });

/** Draws the cluster of a seed without its faults. Each provider has a rate limit, of which the one application leaves `SPARE_CALLS`. */
export function drawLimitedScenario(seed: number): Scenario {
  const pick = pickerOf(randomOf(seed, 9));
  const broken = drawScenario(seed);
  const providers = uniq(modelsOf(broken).map(providerOf));
  const hasGlobalToken = pick(true, true, true, false);
  const scenario: Scenario = {
    ...broken,
    behaviours: [],
    rateLimits: Object.fromEntries(providers.map((provider) => [provider, SPARE_CALLS + APPLICATION_CALLS])),
    applications: [{ model: mainRouteOf(broken), everyMs: 60_000 / APPLICATION_CALLS, isSteady: true }],
    options: pick({ quick: true }, { quick: true }, { quick: false }, { quick: false, sharesMembers: true }),
  };
  return hasGlobalToken ? scenario : withoutGlobalToken(scenario);
}
