import { performance } from 'node:perf_hooks';
import { releasedDashboard, VERSION_ON_LOGIN_PAGE } from '../../../contracts/dashboard.js';
import { quirksOf } from '../../../contracts/quirks.js';
import { rootSchema, versionSchema } from '../../../contracts/schemas.js';
import { releaseOf } from '../../../contracts/supported-releases.js';
import { requestsToReachAllNodes } from '../../../engine/balancer/balancer-roots.js';
import type { Bearer } from '../../../model/probe-request.js';
import type { GetResult, HttpGet } from './http-get.js';
import type { BalancerResponse, DiscoveredNode } from './observations.js';

/** This public path redirects to the login page, and so reveals the node's own address (measured in docs/internals/aisbf 2.1, 1.10). */
const REDIRECT_PATH = '/dashboard';

function ownAddress(result: GetResult): { readonly ownAddress?: string } {
  const location = result.ok ? result.headers['location'] : undefined;
  return location !== undefined && URL.canParse(location) ? { ownAddress: new URL(location).host } : {};
}

const EMPTY_LISTS = { addresses: [], providers: [], rotations: [], autoselects: [] } as const;

export async function discoverNode(get: HttpGet, id: string, url: string, addresses: readonly string[]): Promise<DiscoveredNode> {
  const root = await get({ kind: 'node', id }, '/');
  if (!root.ok) return { url, headers: {}, ...EMPTY_LISTS, addresses, problem: root.why };
  const page = rootSchema.safeParse(root.answer.json);
  const { headers } = root;
  if (!page.success) {
    const problem = `it responds with HTTP ${root.answer.status}, but not with the public page of an AISBF node (GET /)`;
    return { url, headers, ...EMPTY_LISTS, addresses, problem };
  }
  const redirect = await get({ kind: 'node', id }, REDIRECT_PATH);
  const { providers, rotations, autoselect } = page.data;
  return { url, headers, addresses, providers, rotations, autoselects: autoselect, ...ownAddress(redirect) };
}

/** True if the node's release locks a provider after a denial. Without a token, only the login page shows the release. */
export async function canNodeLock(get: HttpGet, id: string, bearer: Bearer): Promise<boolean> {
  const response = await get({ kind: 'node', id }, '/version', bearer);
  const stated = response.ok ? versionSchema.safeParse(response.answer.json).data?.version : undefined;
  const page = stated === undefined ? await get({ kind: 'node', id }, releasedDashboard.login.path) : undefined;
  const release = releaseOf(stated ?? (page?.ok ? VERSION_ON_LOGIN_PAGE.exec(page.answer.body)?.[1] : undefined) ?? '');
  return release !== undefined && quirksOf(release).has('denial-locks-provider');
}

/** A 5xx response counts as a problem, because an error page of the balancer identifies no node. */
function toBalancerResponse(result: GetResult): BalancerResponse {
  if (!result.ok) return { headers: {}, problem: result.why };
  const { status } = result.answer;
  return { headers: result.headers, ...ownAddress(result), ...(status >= 500 ? { problem: `HTTP ${status}` } : {}) };
}

const BATCH_SIZE = 5;
/** No new batch starts after this time. The limit is needed because a node behind the balancer may hang. */
const TIME_LIMIT_MS = 15_000;

const isRedirect = (result: GetResult): boolean => result.ok && result.answer.status >= 300 && result.answer.status < 400;

/** Sends enough requests through the balancer to reach every node, each on a new connection. */
export async function sampleBalancer(get: HttpGet, nodeCount: number): Promise<readonly BalancerResponse[]> {
  const sendBatch = (path: string): Promise<readonly GetResult[]> =>
    Promise.all(Array.from({ length: BATCH_SIZE }, () => get({ kind: 'balancer' }, path)));
  const started = performance.now();
  const firstBatch = await sendBatch(REDIRECT_PATH);
  if (firstBatch.every(({ ok }) => !ok)) return firstBatch.map(toBalancerResponse);
  // If the balancer blocks the dashboard, the first batch is discarded and the public page is requested instead.
  const reachesDashboard = firstBatch.some(isRedirect);
  const path = reachesDashboard ? REDIRECT_PATH : '/';
  const responses = reachesDashboard ? firstBatch.map(toBalancerResponse) : [];
  while (responses.length < requestsToReachAllNodes(nodeCount) && performance.now() - started < TIME_LIMIT_MS) {
    const batch = await sendBatch(path);
    responses.push(...batch.map(toBalancerResponse));
  }
  return responses;
}
