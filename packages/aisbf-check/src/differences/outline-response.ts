import type { Cluster } from '../cluster-file/cluster.js';
import { completionDetails, reportedUsage } from '../contracts/completion-details.js';
import { errorTextIn, innermostMessage } from '../contracts/error-message.js';
import { responseView } from '../contracts/http-response.js';
import { providerErrorIn } from '../contracts/provider-error.js';
import { interpretResponse, type ResponseReading } from '../contracts/reading.js';
import type { ErrorClass, HttpResponse, Outcome } from '../model/observation.js';
import { omitUndefined } from '../model/omit-undefined.js';
import type { HttpRequest } from '../model/probe-request.js';
import { matchesStatus } from '../model/status-pattern.js';
import { withoutParameters } from '../model/url-parameters.js';
import type { ResponseOutline } from './difference.js';

/** Addresses, ids, times and durations, in which equal errors differ. A status code has 3 digits, and stays. */
const VOLATILE =
  /\d+(?:[.:T-]\d+)+Z?|\b(?=[a-z_-]{0,40}\d)[\w-]{16,}|\b(?=[a-f]{0,40}\d)[0-9a-f]{8,}\b|\d{4,}|\d+(?= ?(?:ms|s|seconds?)\b)/gi;

export const withoutVolatileParts = (text: string): string => text.replace(VOLATILE, '…');

/** The client's message adds nothing to these classes. */
const PLAIN_ERRORS: readonly ErrorClass[] = ['refused', 'reset', 'closed', 'connect-timeout', 'headers-timeout', 'body-timeout'];

/** A node passes on the page of a proxy or web filter as a JSON string. */
const PAGE_IN_JSON = /^"(?:\s|\\[rnt])*<(?:!doctype|html)/i;

const isRedirect = ({ status }: HttpResponse): boolean => status >= 300 && status < 400;

function errorIn(request: HttpRequest, http: HttpResponse, reading: ResponseReading): string | undefined {
  if (isRedirect(http)) return undefined;
  if (http.status < 400 && request.chat === undefined) return reading.isFromGateway ? reading.words : undefined;
  const { meaning, words } = reading;
  if (http.status >= 400) return errorTextIn({ meaning, words });
  if (meaning.code === 'completed') return undefined;
  // A node reports some failures of a chat with status 200.
  const isReported = meaning.code === 'all-providers-failed' || meaning.streamError !== undefined || reading.isFromGateway;
  if (PAGE_IN_JSON.test(http.body)) return words.replace(/^" ?| ?"$/g, '');
  return providerErrorIn(responseView(http).json)?.text ?? (isReported ? errorTextIn({ meaning, words }) : undefined);
}

/** A target's own address is left out, so that nodes which redirect alike are equal. */
function locationIn(http: HttpResponse, targetUrl = ''): string | undefined {
  const header = http.headers['location'];
  if (!isRedirect(http) || header === undefined) return undefined;
  const location = withoutParameters(header);
  if (!URL.canParse(targetUrl)) return location;
  const { origin } = new URL(targetUrl);
  return location.startsWith(`${origin}/`) ? location.slice(origin.length) : location;
}

function defectOf(request: HttpRequest, http: HttpResponse, reading: ResponseReading): ResponseOutline['defect'] {
  if (http.incomplete === true) return 'incomplete';
  if (http.undecodable === true) return 'undecodable';
  if (http.truncated || isRedirect(http)) return undefined;
  if (request.chat !== undefined && http.status < 300) {
    const { code, isEmpty } = reading.meaning;
    if (code === 'completed') return undefined;
    return isEmpty ? 'empty' : 'malformed';
  }
  const { contentType, body, json } = responseView(http);
  if (body === '' || http.whole !== undefined) return undefined;
  const isInvalidJson = contentType.startsWith('application/json') && json === undefined;
  return isInvalidJson ? 'malformed' : undefined;
}

function contentOf(request: HttpRequest, http: HttpResponse, reading: ResponseReading): ResponseOutline {
  const error = errorIn(request, http, reading);
  const defect = defectOf(request, http, reading);
  // The start of a broken 4xx body is no error text: a node echoes the invalid request in it.
  const mayEchoRequest = defect !== undefined && matchesStatus(http.status, ['4xx']);
  if (error && !mayEchoRequest) return { error: innermostMessage(error) };
  if (request.chat === undefined || http.status >= 300) return omitUndefined({ defect });
  const { model } = reportedUsage(http);
  return omitUndefined({ defect, provider: reading.meaning.servedBy, model, finishReason: completionDetails(http).finishReason });
}

function upstreamIn({ to }: HttpRequest, { servedBy }: HttpResponse, { entry }: Cluster): string | null | undefined {
  if (to.kind !== 'balancer' || entry?.upstreamHeader === undefined || servedBy?.node !== undefined) return undefined;
  return servedBy?.raw ?? null;
}

/** @param targetUrl the address to which the request went */
export function outlineResponse(request: HttpRequest, outcome: Outcome, cluster: Cluster, targetUrl: string | undefined): ResponseOutline {
  if (outcome.kind === 'unanswered')
    return { errorClass: outcome.class, ...(!PLAIN_ERRORS.includes(outcome.class) && { error: outcome.message }) };
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http') return {};
  const http = outcome.answer;
  return {
    status: http.status,
    ...contentOf(request, http, interpretResponse(request, outcome)),
    ...omitUndefined({ location: locationIn(http, targetUrl), upstream: upstreamIn(request, http, cluster) }),
  };
}
