import { type Exchange, exchangeOf } from '../../contracts/exchange.js';
import { responseView } from '../../contracts/http-response.js';
import type { CheckContext } from '../../engine/check.js';
import { type Judging, observe, observeAll, together } from '../../engine/judging.js';
import { globalIdentities, userIdentities } from '../../engine/nodes.js';
import { asIdentity, asNobody, emptyChatRequest, getRequest, longResponseRequest } from '../../engine/probes/http.js';
import { fail } from '../../engine/results.js';
import { destinationName } from '../../model/key.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';

export interface DeliveryKind {
  readonly code: 'wrong-encoding' | 'truncated';
  readonly data: Readonly<Record<never, never>>;
}

/**
 * To get a long response, the test sends an invalid chat with padding. The node repeats the padding 3 times in its error message.
 * This amount of padding still passes a firewall that inspects up to 8 kB.
 */
export const PADDING_BYTES = 3000;
/** This padding makes the response longer than the 64 kB that proxies buffer. */
const LARGE_PADDING_BYTES = 24_000;
/** A single response may be truncated by a restart, so a failure must repeat. */
const ATTEMPTS = 3;
/** The number of variants that {@link variantsFor} returns at most. */
const MAX_VARIANTS = 3;
/** Each attempt sends the request under test and a control, which is the same request without compression or padding. */
const REQUESTS_PER_ATTEMPT = 2;
export const DELIVERY_REQUESTS = MAX_VARIANTS * REQUESTS_PER_ATTEMPT * ATTEMPTS;

/** One kind of response to test, and the code that is reported if it is unreadable. */
interface Variant {
  readonly code: DeliveryKind['code'];
  readonly request: (to: Destination) => HttpRequest;
  /** Builds the same request without the feature under test. */
  readonly control: (to: Destination) => HttpRequest;
}

const withGzip = (request: HttpRequest): HttpRequest => ({
  ...request,
  key: `${request.key} gzip`,
  headers: { 'accept-encoding': 'gzip' },
});

const repeated = (request: HttpRequest, nth: number): HttpRequest =>
  nth === 0 ? request : { ...request, key: `${request.key} attempt ${nth + 1}` };

function variantsFor(ctx: CheckContext, target: Destination): readonly Variant[] {
  const root = (to: Destination): HttpRequest => getRequest(ctx, { to, bearer: asNobody, path: ctx.contract.endpoints.root.path });
  const compressed = (control: Variant['control']): Variant => ({
    code: 'wrong-encoding',
    request: (to) => withGzip(control(to)),
    control,
  });
  const [caller] = [...globalIdentities(ctx.cluster), ...userIdentities(ctx.cluster)];
  if (caller === undefined) return [compressed(root)];
  const bearer = asIdentity(caller.id);
  const path = ctx.contract.chatPath(caller.username);
  const acceptsLargeBody = target.kind === 'balancer' && (ctx.cluster.entry?.maxBodyBytes ?? 0) >= 2 * LARGE_PADDING_BYTES;
  const long = (bytes: number) => (to: Destination) => longResponseRequest(to, bearer, path, bytes);
  return [
    compressed(root),
    compressed(long(PADDING_BYTES)),
    {
      code: 'truncated',
      request: long(acceptsLargeBody ? LARGE_PADDING_BYTES : PADDING_BYTES),
      control: (to) => emptyChatRequest(to, bearer, path),
    },
  ];
}

/** Returns the first attempt of each variant. No other request is sent if all of these succeed. */
export const deliveryRequests = (ctx: CheckContext, to: Destination): readonly HttpRequest[] =>
  variantsFor(ctx, to).map(({ request }) => ({ ...request(to), isOptional: true }));

/** Returns why a client cannot read a JSON response. Returns undefined if it is readable, or if it failed for an unrelated reason. */
function defectOf({ http, lost }: Exchange): string | undefined {
  if (lost === 'body-timeout') return 'the body stalls';
  if (http === undefined || !responseView(http).contentType.includes('json')) return undefined;
  if (http.incomplete === true) return `the connection ends after ${Buffer.byteLength(http.body)} bytes`;
  if (http.undecodable === true) return `the header says ${http.headers['content-encoding']}, but the body is not encoded that way`;
  // `truncated` means that this tool cut the body off at its own size limit, which is no defect.
  if (http.truncated || responseView(http).json !== undefined) return undefined;
  return `the body is not valid JSON (${http.body.length} characters)`;
}

function* send(request: HttpRequest): Judging<Exchange> {
  return exchangeOf(request, yield* observe({ ...request, isOptional: true }));
}

const isReadable = ({ http }: Exchange): boolean => http !== undefined && (http.truncated || responseView(http).json !== undefined);

/** Returns a failure if every attempt is unreadable while its control is readable. A balancer fails only if its nodes are not the cause. */
function* judgeVariant(
  { code, request, control }: Variant,
  to: Destination,
  backendNodes: readonly Destination[],
): Judging<TestResult<DeliveryKind> | undefined> {
  const attempts = Array.from({ length: ATTEMPTS }, (_, nth) => repeated(request(to), nth));
  let defect: string | undefined;
  for (const [nth, attempt] of attempts.entries()) {
    const exchange = yield* send(attempt);
    defect = defectOf(exchange);
    if (defect === undefined) return undefined;
    // A body that cannot be decoded is an encoding problem and not a truncation.
    if (code === 'truncated' && exchange.http?.undecodable === true) return undefined;
    const controlExchange = yield* send(repeated(control(to), nth));
    if (!isReadable(controlExchange)) return undefined;
  }
  const direct = yield* together(backendNodes.map((node) => send(request(node))));
  const isDefectOnNode = direct.some((exchange) => defectOf(exchange) !== undefined);
  const isUnreadableOnAllNodes = direct.length > 0 && !direct.some(isReadable);
  if (isDefectOnNode || isUnreadableOnAllNodes) return undefined;
  const responseKind = code === 'truncated' ? 'long responses' : 'responses (with gzip accepted)';
  const where = to.kind === 'balancer' ? 'through the balancer' : `from ${destinationName(to)}`;
  const directNote = direct.length === 0 ? '' : '; the nodes deliver them directly';
  return fail(
    code,
    `${ATTEMPTS} of ${ATTEMPTS} ${responseKind} ${where} are unreadable: ${defect}${directNote}`,
    attempts.map(({ key }) => key),
  );
}

/**
 * Tests that compressed and long responses arrive intact. Returns the first failure, or undefined if all arrive.
 * @param backendNodes the nodes behind a balancer. The balancer is not at fault for a defect that a node also shows directly.
 */
export function* judgeDelivery(
  ctx: CheckContext,
  to: Destination,
  backendNodes: readonly Destination[] = [],
): Judging<TestResult<DeliveryKind> | undefined> {
  yield* observeAll(deliveryRequests(ctx, to));
  for (const variant of variantsFor(ctx, to)) {
    const failure = yield* judgeVariant(variant, to, backendNodes);
    if (failure !== undefined) return failure;
  }
  return undefined;
}
