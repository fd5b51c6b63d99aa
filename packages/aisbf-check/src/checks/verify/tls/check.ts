import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { tlsRequest } from '../../../engine/probes/tls.js';
import { destinationName } from '../../../model/key.js';
import type { TestCase } from '../../../model/test-case.js';
import type { TestResult } from '../../../model/test-result.js';
import { noRequests } from '../../cost-estimates.js';
import { judgeCertificate } from './certificate.js';
import { httpsDestinations, httpsNodes, testCaseFieldsOf, tlsDestinationOf } from './destinations.js';
import { handshake } from './handshake.js';
import type { TlsKind } from './kind.js';
import { judgeTlsVersion } from './offer.js';

const CHECK = 'tls';
const VERSION_PART = 'offer';

const isVersionCase = ({ node, part }: TestCase): boolean => node !== undefined && part === VERSION_PART;

function versionCases({ cluster }: CheckContext): readonly TestCase[] {
  const nodes = probedNodes(cluster);
  if (nodes.length < 2 || httpsNodes(cluster).length === 0) return [];
  return nodes.map(({ id }) => ({ check: CHECK, node: id, part: VERSION_PART }));
}

function* judgeAddress({ cluster }: CheckContext, test: TestCase): Judging<TestResult<TlsKind>> {
  const to = tlsDestinationOf(test);
  const request = tlsRequest(to);
  const { answer, observation } = yield* handshake(request);
  const serverLabel = to.kind === 'balancer' ? 'the balancer' : destinationName(to);
  // The time of the handshake is used, so that a stored record gives the same result later.
  return judgeCertificate(serverLabel, answer, Date.parse(observation.at), cluster.limits.minCertificateDays, [request.key]);
}

export const tls: Check<TlsKind> = defineCheck({
  id: CHECK,
  title: 'every https address has a trusted certificate for its name that does not expire soon',
  layer: 'network',
  severity: 'error',
  version: 1,
  usualCost: noRequests,
  notApplicable: (ctx) => (httpsDestinations(ctx).length === 0 ? 'no https address is declared' : undefined),
  needs: () => [[]],
  cells(ctx) {
    const certificateCases = httpsDestinations(ctx).map((to) => ({ check: CHECK, ...testCaseFieldsOf(to) }));
    return [...certificateCases, ...versionCases(ctx)];
  },
  // All version test cases use the same handshakes.
  sharesCost: (test) => (isVersionCase(test) ? VERSION_PART : undefined),
  worstCase: (test, ctx) => ({ requests: isVersionCase(test) ? httpsNodes(ctx.cluster).length : 1, completions: 0 }),
  judge: (test, ctx) => (isVersionCase(test) ? judgeTlsVersion(ctx, test.node ?? '') : judgeAddress(ctx, test)),
});
