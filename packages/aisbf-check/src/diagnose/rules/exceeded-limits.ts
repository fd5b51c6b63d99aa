import { uniq } from 'es-toolkit';
import { casesOfCheck, dataNumber, dataString, failedWith, isPassedCase, mapByKnownKey, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import { makeClaim } from '../claims/make-claim.js';
import { wrongMemberFacts, wrongMembersOf } from '../facts/tested-members.js';
import { joinNamesShort } from '../phrases/suspect-names.js';
import type { Claim } from '../rule.js';

/** `key` is the name of the limit in a route's `expect`. `field` is the field of a test result that holds the measured value. */
const LIMITS = [
  { check: 'latency', code: 'too-slow', key: 'maxLatencyMs', field: 'ms', name: 'latency', unit: 'ms' },
  { check: 'cost', code: 'too-expensive', key: 'maxTokens', field: 'tokens', name: 'token usage', unit: 'tokens' },
] as const;

type Limit = (typeof LIMITS)[number];

const MIN_FAILING_NODES = 2;

function claimFor({ key, field, name, unit }: Limit, route: string, failures: readonly JudgedCase[]): Claim {
  const measuredValues = failures.map((judged) => dataNumber(judged, field));
  const limit = Math.max(...failures.map((judged) => dataNumber(judged, 'max')));
  const range = uniq([Math.min(...measuredValues), Math.max(...measuredValues)]).join(' to ');
  const providers = uniq(failures.flatMap(providersOf));
  const members = joinNamesShort(wrongMembersOf(failures));
  return makeClaim('exceeded-limits', {
    finding:
      members === ''
        ? { id: 'route-expectation-fails', variant: 'limit', values: { key, name } }
        : { id: 'route-expectation-fails', variant: 'member', values: { key, members } },
    suspects: [{ factor: 'route', level: route }],
    facts: [
      ...wrongMemberFacts(failures),
      `expected: at most ${limit} ${unit} (${key})`,
      `received: ${range} ${unit}`,
      ...(providers.length > 0 && members === '' ? [`providers that it may reach: ${providers.join(', ')}`] : []),
    ],
    explains: failures,
  });
}

export function claimsForExceededLimits(view: RunView, explained: ReadonlySet<CaseId>): readonly Claim[] {
  return LIMITS.flatMap((limit) =>
    [...mapByKnownKey(casesOfCheck(view, limit.check), ({ test }) => test.route)].flatMap(([route, cases]) => {
      const failures = cases.filter((judged) => failedWith(judged, limit.code) && !explained.has(judged.id));
      const directCases = cases.filter(({ test }) => test.entry === 'direct');
      // An interrupted test case might still have stayed within the limit.
      const mayBeWithinLimit = (judged: JudgedCase): boolean => isPassedCase(judged) || dataString(judged, 'because') === 'interrupted';
      const failingNodes = uniq(failures.flatMap(({ test }) => test.node ?? []));
      const failsOnEnoughNodes = failingNodes.length >= Math.min(MIN_FAILING_NODES, view.ctx.cluster.nodes.length);
      if (!failsOnEnoughNodes || directCases.some(mayBeWithinLimit)) return [];
      return [claimFor(limit, route, failures)];
    }),
  );
}
