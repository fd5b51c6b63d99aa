import type { Cluster } from '../../../cluster-file/cluster.js';
import type { ResponseView } from '../../../contracts/contract.js';
import type { Json } from '../../../model/json.js';
import { parseJson } from '../../../model/json-text.js';
import type { ErrorClass } from '../../../model/observation.js';
import { packageInfo } from '../../../model/package-info.js';
import type { Bearer, Destination, HttpRequest } from '../../../model/probe-request.js';
import { Redactor } from '../../../record/redact.js';
import { HttpProbe } from '../../../runner/transports/http/http-probe.js';
import { secretsOf, Tokens } from '../../../runner/transports/tokens.js';
import { Trace } from '../../../runner/transports/trace.js';

/** A response with its secrets redacted, or the reason why there is none. */
export type GetResult =
  | { readonly ok: true; readonly answer: ResponseView; readonly headers: Readonly<Record<string, string>> }
  | { readonly ok: false; readonly why: string };

/** Sends one request to a node or the balancer, on a new connection: a GET, or a POST of `body`. By default it has no token. */
export type HttpGet = (to: Destination, path: string, bearer?: Bearer, body?: Json) => Promise<GetResult>;

/** These messages are clearer than those of the HTTP library. For other errors, such as TLS, the library's message is used. */
const ERROR_MESSAGES: Readonly<Partial<Record<ErrorClass, string>>> = {
  refused: 'connection refused',
  'connect-timeout': 'the connection timed out',
  'headers-timeout': 'no response in time',
  'body-timeout': 'the response did not end in time',
  dns: 'the host name cannot be resolved',
  unreachable: 'the host is unreachable',
  reset: 'the connection was closed without a response',
  closed: 'the connection was closed without a response',
};

function tryParseJson(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return undefined;
  }
}

/** Requests have time limits and follow no redirects. */
export async function withHttpGet<T>(cluster: Cluster, signal: AbortSignal, use: (get: HttpGet) => Promise<T>): Promise<T> {
  // With a derived signal, the listeners do not pile up on the caller's signal.
  const derivedSignal = AbortSignal.any([signal]);
  const redactor = new Redactor(secretsOf(cluster));
  const probe = new HttpProbe(cluster, new Tokens(cluster, redactor), `aisbf-check/${packageInfo().version}`, derivedSignal);
  const trace = new Trace();
  const get: HttpGet = async (to, path, bearer = { kind: 'none' }, sentBody = undefined) => {
    const request: HttpRequest = {
      kind: 'http',
      key: path, // The id of the request.
      effect: 'read',
      factors: {}, // Only a diagnosis needs these labels.
      to,
      bearer,
      ...(sentBody === undefined ? { method: 'GET' } : { method: 'POST', body: sentBody }),
      path,
      fresh: true, // Opens a new connection.
    };
    const { outcome } = await probe.send(request, trace.next());
    if (outcome.kind === 'unanswered') return { ok: false, why: ERROR_MESSAGES[outcome.class] ?? redactor.text(outcome.message) };
    const wasNotSent = outcome.kind === 'withheld';
    if (wasNotSent || outcome.answer.kind !== 'http') return { ok: false, why: 'it was not sent' };
    const { status, headers, body } = outcome.answer;
    const text = redactor.text(body);
    return { ok: true, headers, answer: { status, contentType: headers['content-type'] ?? '', body: text, json: tryParseJson(text) } };
  };
  try {
    return await use(get);
  } finally {
    await probe.close();
  }
}
