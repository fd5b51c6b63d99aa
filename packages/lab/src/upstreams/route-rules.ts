import { assertNoRouteRule, type ConfiguredNames, parseScript, routeRuleProblems, type ScriptRule } from 'fake-aisbf/upstreams';
import type { LabSpec } from '../spec/spec.js';
import type { Upstreams } from './start-upstreams.js';
import { upstreamNames } from './upstream-hosts.js';

function namesIn({ providers, rotations, autoselects }: LabSpec): ConfiguredNames {
  const listed = providers.flatMap(({ model, otherModels = [] }) => [model, ...otherModels]);
  const ofRotations = rotations.flatMap(({ members }) => members.map(({ model }) => model));
  return { routes: [...rotations, ...autoselects].map(({ id }) => id), models: [...listed, ...ofRotations] };
}

/** Makes `script` reject a rule on the name of a route. */
export function rejectingRouteRules(upstreams: Upstreams, spec: LabSpec): Upstreams {
  return {
    ...upstreams,
    async script(rules) {
      assertNoRouteRule(parseScript(rules, upstreamNames(spec)), namesIn(spec));
      await upstreams.script(rules);
    },
  };
}

/** A script that may come from a file only gets a warning, because earlier versions loaded that file. */
export function warnOfRouteRules(script: readonly ScriptRule[], spec: LabSpec, log: (line: string) => void = process.emitWarning): void {
  for (const problem of routeRuleProblems(script, namesIn(spec))) log(`In the script, ${problem}`);
}
