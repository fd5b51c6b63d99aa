import { type Dispatcher, request } from 'undici';
import type { Behaviour, CallerKind, Reply, Request } from './behaviour.js';

export interface Node {
  /** The base URL, without a trailing slash. */
  readonly url: string;
  readonly token: string;
  /** Without a user, the requests that need a user token are skipped. */
  readonly user?: { readonly name: string; readonly token: string };
  /** The default is the global dispatcher of this process. */
  readonly dispatcher?: Dispatcher;
}

/** No node accepts this token. */
const UNKNOWN_TOKEN = 'aisbf-check-no-such-token';
/** Replaces `{username}` if no user is given. The node's rejection does not depend on whether the user exists. */
const PLACEHOLDER_USERNAME = 'aisbf-check-nobody';
/** The timeout is long because real AISBF blocks all requests while it waits for a provider. */
const TIMEOUT_MS = 60_000;

export function hasCredentialsFor(node: Node, { request: { as } }: Behaviour): boolean {
  return as !== 'user' || node.user !== undefined;
}

function tokenOf(node: Node, as: CallerKind): string | undefined {
  if (as === 'stranger') return UNKNOWN_TOKEN;
  if (as === 'global') return node.token;
  return as === 'user' ? node.user?.token : undefined;
}

function headersOf(node: Node, { as, header, body }: Request): Record<string, string> {
  const token = tokenOf(node, as);
  const [name, value] = header ?? ['authorization', 'Bearer {token}'];
  return {
    ...(token === undefined ? {} : { [name]: value.replace('{token}', token) }),
    ...(body === undefined ? {} : { 'content-type': 'application/json' }),
  };
}

function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Masks our tokens, in case a node includes one in its response. */
function redactTokens(node: Node, text: string): string {
  const tokens = [node.token, node.user?.token ?? ''].filter((token) => token !== '');
  return tokens.reduce((masked, token) => masked.replaceAll(token, '***'), text);
}

const firstHeaderValue = (value: string | string[] | undefined): string | undefined => (Array.isArray(value) ? value[0] : value);

/**
 * Sends one request to the node and returns the response, with tokens masked.
 * @throws if the node does not respond
 */
export async function responseOf(node: Node, testRequest: Request): Promise<Reply> {
  const { method = testRequest.body === undefined ? 'GET' : 'POST' } = testRequest;
  const path = testRequest.path.replace('{username}', encodeURIComponent(node.user?.name ?? PLACEHOLDER_USERNAME));
  const { statusCode, headers, body } = await request(`${node.url}${path}`, {
    method,
    headers: headersOf(node, testRequest),
    body: testRequest.body ?? null,
    headersTimeout: TIMEOUT_MS,
    bodyTimeout: TIMEOUT_MS,
    ...(node.dispatcher === undefined ? {} : { dispatcher: node.dispatcher }),
  });
  const text = redactTokens(node, await body.text());
  const location = firstHeaderValue(headers['location']);
  return {
    status: statusCode,
    text,
    json: tryParseJson(text),
    ...(location === undefined ? {} : { location: redactTokens(node, location) }),
  };
}

/**
 * Sends the request of a behaviour and returns the response, normalised by the behaviour's `show`.
 * Returns undefined if the node has nothing configured to test the behaviour with.
 * @throws if the node does not respond
 */
export async function seen(node: Node, { request, show }: Behaviour): Promise<string | undefined> {
  return show(await responseOf(node, request));
}
