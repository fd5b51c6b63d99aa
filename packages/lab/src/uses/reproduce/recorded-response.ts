import type { Observation, RunView } from 'aisbf-check/runs';
import { interpretResponse } from 'aisbf-check/runs';
import { escapeRegExp, mapValues, pick, uniq } from 'es-toolkit';
import { firstCharacters } from 'fake-aisbf/upstreams';
import { UPSTREAM_HEADER } from '../../components/net/balancer-upstreams.js';
import type { ReplayedResponse } from '../../components/replay/replay.js';
import { listingsOfNode } from '../../team-files/run-record/recorded-listings.js';

/** Other headers describe the connection, or may identify the cluster. */
const KEPT_HEADERS = ['content-type', 'server', 'retry-after', 'www-authenticate', 'location'];
const UNDECLARED_UPSTREAM = '127.0.0.1:0';
const MAX_PAGE_LENGTH = 50_000;

const WITHOUT_RESPONSE: Readonly<Record<string, ReplayedResponse>> = {
  reset: { ending: 'reset' },
  closed: { ending: 'close' },
  'headers-timeout': { ending: 'hang' },
  'body-timeout': { status: 200, ending: 'hang' },
};

/** These match how the HTTP clients of a node quote a provider's status and message. */
const QUOTED_STATUS = /(?:Error code: |(?:Client|Server) error '|error \()([45]\d\d)\b/;
const QUOTED_MESSAGE = /['"]message['"]: (['"])(.+?)\1[,}]/;

type HttpResponse = Extract<Extract<Observation['outcome'], { kind: 'answered' }>['answer'], { kind: 'http' }>;

export const httpResponseOf = ({ outcome }: Observation): HttpResponse | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer : undefined;

export const readingOf = ({ question, outcome }: Observation): ReturnType<typeof interpretResponse> => interpretResponse(question, outcome);

export function providerStatusOf(observation: Observation): number | undefined {
  const { author, meaning } = readingOf(observation);
  if (author !== 'provider' || meaning.code === 'completed') return undefined;
  return Number(QUOTED_STATUS.exec(meaning.lastError ?? meaning.detail)?.[1]) || undefined;
}

export function providerErrorOf(observation: Observation): { readonly status: number; readonly message: string } | undefined {
  const status = providerStatusOf(observation);
  if (status === undefined) return undefined;
  const { meaning } = readingOf(observation);
  const error = meaning.lastError ?? meaning.detail;
  const message = QUOTED_MESSAGE.exec(error)?.[2] ?? new RegExp(String.raw`${status}(?: - |\): )(.+)`, 's').exec(error)?.[1];
  return { status, message: message ?? `status ${status}` };
}

/** Returns what the client received, or undefined if no HTTP server can return it, as for a failed name lookup. */
export function responseToClient(observation: Observation): ReplayedResponse | undefined {
  const { outcome } = observation;
  const http = httpResponseOf(observation);
  if (http === undefined) return outcome.kind === 'unanswered' ? WITHOUT_RESPONSE[outcome.class] : undefined;
  const { status, headers, body, servedBy, incomplete } = http;
  return {
    status,
    headers: { ...pick(headers, KEPT_HEADERS), ...(servedBy && { [UPSTREAM_HEADER]: servedBy.node ?? UNDECLARED_UPSTREAM }) },
    body: headers['content-type']?.includes('html') === true ? firstCharacters(body, MAX_PAGE_LENGTH) : body,
    ...(incomplete === true && { ending: 'close' }),
  };
}

/** Works out what a provider returned from what the node made of it. It is undefined if no provider made the response. */
export function responseOfProvider(observation: Observation): ReplayedResponse | undefined {
  const http = httpResponseOf(observation);
  const { author, meaning } = readingOf(observation);
  if (http === undefined || author !== 'provider') return undefined;
  const json = { 'content-type': 'application/json' };
  const error = providerErrorOf(observation);
  if (error !== undefined) return { status: error.status, headers: json, body: JSON.stringify({ error: { message: error.message } }) };
  const passedOn = { status: 200, headers: pick(http.headers, ['content-type']), body: http.body };
  // The node adds the event with the error.
  if (meaning.streamError !== undefined) return { ...passedOn, body: http.body.split(/^data: \{\s*"error"/m)[0], ending: 'close' };
  if (http.status === 200 && meaning.code !== 'all-providers-failed') return { ...passedOn, text: meaning.text };
  return meaning.code === 'upstream-garbled' ? { status: 200, headers: json, body: '{' } : { ending: 'reset' };
}

const HOST_OF_URL = String.raw`(?<=\w://)[^\s/'"\\<>]+`;
const IP_ADDRESS = String.raw`\b\d{1,3}(?:\.\d{1,3}){3}\b(?::\d+)?`;
const HOST_WITH_PORT = String.raw`(?<![\w.\\-])[a-z][\w-]*(?:\.[\w-]+)+:\d{2,5}\b`;

/** Returns a function that replaces the addresses in a response, because written files are shared. Equal addresses stay equal. */
export function createAddressRemover(view: RunView): (response: ReplayedResponse) => ReplayedResponse {
  const { nodes, entry } = view.ctx.cluster;
  const endpoints = nodes.flatMap(({ id }) => [...listingsOfNode(view, id).providers.values()].map(({ endpoint }) => endpoint));
  const hosts = uniq([...nodes.map(({ url }) => url), entry?.url ?? '', ...endpoints])
    .flatMap((url) => (URL.canParse(url) ? [new URL(url).hostname] : []))
    .filter((host) => host.includes('.'));
  const pattern = new RegExp([HOST_OF_URL, IP_ADDRESS, HOST_WITH_PORT, ...hosts.map(escapeRegExp)].join('|'), 'gi');
  const replaced: string[] = [];
  const remove = (text: string): string =>
    text.replace(pattern, (address) => `host-${replaced.indexOf(address) + 1 || replaced.push(address)}.invalid`);
  return ({ headers, body, text, ...rest }) => ({
    ...rest,
    ...(headers && { headers: mapValues(headers, (value, name) => (name === UPSTREAM_HEADER ? value : remove(value))) }),
    ...(body !== undefined && { body: remove(body) }),
    ...(text !== undefined && { text: remove(text) }),
  });
}
