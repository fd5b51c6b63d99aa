import { omit, pick } from 'es-toolkit';
import { withOtherMarker } from '../../model/cache-marker.js';
import { requestKey } from '../../model/key.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { Spec } from '../../model/spec.js';
import type { TestResult } from '../../model/test-result.js';
import { predatesRevision } from '../../record/probe-revision.js';
import type { CheckContext } from '../check.js';
import { type Judging, observe, type Responses } from '../judging.js';
import { sharedAcrossCases } from '../shared.js';
import { withOwnProbes } from './member-probes.js';
import { acceptsSpare, failoversOnlyOn, serviceIn, type TestService, testOfRouteChat } from './service.js';

// Two stray errors can meet on one node. So before the diagnosis blames that node for the replies of a spare, one of the chats goes there
// again. The guard withholds it, like any chat of a route, unless the member's count of failures has been reset.

function repeatOf(request: HttpRequest): HttpRequest {
  const { key, to, bearer, method, path, body, chat, step } = request;
  return {
    ...omit(request, ['pauseMs']),
    key: requestKey({ to, bearer, method, path, nth: `after the failover of ${key}` }),
    body: JSON.parse(withOtherMarker(JSON.stringify(body), key)),
    isOptional: true,
    ...(chat && { chat: { ...omit(chat, ['again', 'confirms', 'lateAfterMs']), repeatsFailover: true } }),
    ...(step && { step: pick(step, ['timeoutMs', 'sendsFile', 'source']) }),
  };
}

interface Doubt {
  readonly node: string;
  readonly provider: string;
  readonly request: HttpRequest;
}

/** The first test that asks supplies the chat. */
const repeatOnce = sharedAcrossCases(
  ({ node, provider }: Doubt) => JSON.stringify([node, provider]),
  (_, { request }) => observe(repeatOf(request)),
);

function testServiceIn(ctx: CheckContext, responses: Responses, request: HttpRequest): readonly (TestService & { key: string })[] {
  const { key, to } = request;
  const call = testOfRouteChat(request);
  if (call === undefined || to.kind !== 'node') return [];
  const service = serviceIn(ctx, responses, request);
  return service === undefined ? [] : [{ ...service, key, call, node: to.id }];
}

/** Repeats the chat of a test if its node stands out. A test that a spare has served waits for the other tests, which show that. */
export function* repeatIfFailedOver(ctx: CheckContext, request: HttpRequest, spec?: Spec): Judging<void> {
  if (predatesRevision(ctx, 13) || testOfRouteChat(request) === undefined) return;
  const [own] = testServiceIn(ctx, yield [request], request);
  if (own?.node === undefined || own.passedOver.length === 0 || (spec !== undefined && acceptsSpare(spec, own))) return;
  const responses = yield [];
  const services = [...responses.all()].flatMap(({ question }) =>
    question.kind === 'http' ? testServiceIn(ctx, responses, question) : [],
  );
  for (const { provider } of own.passedOver) {
    const standsOut = failoversOnlyOn(services, own.node, provider).some(({ key }) => key === own.key);
    if (standsOut) yield* repeatOnce(ctx, { node: own.node, provider, request });
  }
}

/** Runs the test of a spec, and then applies {@link repeatIfFailedOver} to each of its chats. A test that fails has a finding anyway. */
export function* withFailoverRepeat<R extends TestResult>(ctx: CheckContext, spec: Spec, test: Judging<R>): Judging<R> {
  const sent = new Map<string, HttpRequest>();
  const { result } = yield* withOwnProbes(test, (probe) => {
    if (probe.kind === 'http') sent.set(probe.key, probe);
    return probe;
  });
  const cited = result.status === 'fail' ? [] : result.evidence.flatMap((key) => sent.get(key) ?? []);
  for (const request of cited) yield* repeatIfFailedOver(ctx, request, spec);
  return result;
}
