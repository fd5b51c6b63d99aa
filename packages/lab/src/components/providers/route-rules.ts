import { type ConfiguredNames, parseScript, routeRuleProblems, type ScriptRule } from 'fake-aisbf/upstreams';
import type { LabSpec } from '../../topology/spec.js';
import type { Upstreams } from './start-upstreams.js';
import { upstreamNames } from './upstream-hosts.js';

function namesIn({ providers, rotations, autoselects }: LabSpec): ConfiguredNames {
  const listed = providers.flatMap(({ model, otherModels = [] }) => [model, ...otherModels]);
  const ofRotations = rotations.flatMap(({ members }) => members.map(({ model }) => model));
  return { routes: [...rotations, ...autoselects].map(({ id }) => id), models: [...listed, ...ofRotations] };
}

/** Makes `script` warn of a rule on the name of a route. */
export function withRouteRuleWarnings(upstreams: Upstreams, spec: LabSpec): Upstreams {
  return {
    ...upstreams,
    async script(rules) {
      warnOfRouteRules(parseScript(rules, upstreamNames(spec)), spec);
      await upstreams.script(rules);
    },
  };
}

export function warnOfRouteRules(script: readonly ScriptRule[], spec: LabSpec, log: (line: string) => void = process.emitWarning): void {
  for (const problem of routeRuleProblems(script, namesIn(spec))) log(`In the script, ${problem}`);
}
