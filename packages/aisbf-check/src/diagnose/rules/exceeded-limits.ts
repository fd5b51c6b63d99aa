import { casesOf, count, failedWith, groupedBy, passed, providersOf, text, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import { makeClaim } from '../make-claim.js';
import type { Claim } from '../rule.js';

const LIMITS = [
  { check: 'latency', code: 'too-slow', key: 'maxLatencyMs', field: 'ms', name: 'latency', unit: 'ms' },
  { check: 'cost', code: 'too-expensive', key: 'maxTokens', field: 'tokens', name: 'token usage', unit: 'tokens' },
] as const;

type Limit = (typeof LIMITS)[number];

function claimFor({ key, field, name, unit }: Limit, route: string, failures: readonly JudgedCase[]): Claim {
  const values = failures.map((testCase) => count(testCase, field));
  const limit = Math.max(...failures.map((testCase) => count(testCase, 'max')));
  const providers = unique(failures.flatMap(providersOf));
  return makeClaim('exceeded-limits', {
    finding: { id: 'route-expectation-fails', variant: 'limit', values: { key, name } },
    suspects: [{ factor: 'route', level: route }],
    facts: [
      `expected: at most ${limit} ${unit} (${key})`,
      `received: ${unique([Math.min(...values), Math.max(...values)]).join(' to ')} ${unit}`,
      ...(providers.length > 0 ? [`providers that it may reach: ${providers.join(', ')}`] : []),
    ],
    explains: failures,
  });
}

/** Returns a claim for each route that exceeds a limit of its `expect` on every node, where no rule has found a component to be the cause. */
export function claimsForExceededLimits(view: RunView, explained: ReadonlySet<CaseId>): readonly Claim[] {
  return LIMITS.flatMap((limit) =>
    [...groupedBy(casesOf(view, limit.check), ({ cell }) => cell.route)].flatMap(([route, cases]) => {
      const failures = cases.filter((testCase) => failedWith(testCase, limit.code) && !explained.has(testCase.id));
      const direct = cases.filter(({ cell }) => cell.entry === 'direct');
      // A node that has not responded yet may still keep the limit.
      const mayKeepLimit = (testCase: JudgedCase): boolean => passed(testCase) || text(testCase, 'because') === 'interrupted';
      const failingNodes = unique(failures.flatMap(({ cell }) => cell.node ?? []));
      const failsAlike = failingNodes.length >= Math.min(2, view.ctx.cluster.nodes.length) && !direct.some(mayKeepLimit);
      return failsAlike ? claimFor(limit, route, failures) : [];
    }),
  );
}
