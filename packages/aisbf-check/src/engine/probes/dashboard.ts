import type { DashboardAccount } from '../../cluster-file/cluster.js';
import { destinationName, requestKey } from '../../model/key.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { asNobody, factorsOf, toNode } from './http.js';

const BALANCER: Destination = { kind: 'balancer' };

const jarOf = (account: DashboardAccount, node: string): string => `${account.id}'s session from ${node}`;

/**
 * Builds the request that posts a node's dashboard login form. It counts as a read, although the node stores the time of the login and
 * upgrades an outdated password hash, because every normal login does the same. Ask `whyNotLogIn` first: a login can delete users.
 */
export const loginRequest = (ctx: CheckContext, node: string, account: DashboardAccount): HttpRequest =>
  loginAt(ctx, toNode(node), account);

export const balancerLoginRequest = (ctx: CheckContext, account: DashboardAccount): HttpRequest => loginAt(ctx, BALANCER, account);

function loginAt(ctx: CheckContext, to: Destination, account: DashboardAccount): HttpRequest {
  const { login } = ctx.contract.dashboard;
  const parts = {
    to,
    bearer: asNobody,
    method: 'POST' as const,
    path: login.path,
    form: { [login.username]: account.username, [login.password]: { passwordOf: account.id } },
    jar: jarOf(account, destinationName(to)),
  };
  return {
    kind: 'http',
    key: requestKey(parts),
    effect: 'read',
    factors: { ...factorsOf(parts.to, parts.bearer), identity: account.id },
    ...parts,
  };
}

/**
 * An IP address that is reserved for documentation. A node counts failed logins by user name and by the first address in X-Forwarded-For.
 * With a fixed address, a process uses the same counter for all failed logins, even if they reach the process through different URLs.
 */
const RESERVED_CLIENT_ADDRESS = '192.0.2.1';

/**
 * Builds a request whose response lists the allowed HTTP methods. The order of the methods varies between processes, so it helps to tell
 * processes apart. The request uses a new connection, because a balancer at the node's address may send each connection to another process.
 */
export function methodsRequest(ctx: CheckContext, node: string, nth: number): HttpRequest {
  const { path } = ctx.contract.dashboard.manyMethods;
  const parts = { to: toNode(node), bearer: asNobody, method: 'HEAD' as const, path, fresh: true };
  return { kind: 'http', key: requestKey({ ...parts, nth }), effect: 'read', factors: factorsOf(parts.to, parts.bearer), ...parts };
}

/**
 * Builds a failing login with a made-up name. The node forgets the failure within minutes, and no other account is affected. The request
 * counts as a write (`mutates`): a node deletes expired sign-ups at every login, and login monitoring may raise an alarm.
 */
export function failedLoginRequest(ctx: CheckContext, node: string, name: string, nth: string): HttpRequest {
  const { login } = ctx.contract.dashboard;
  const parts = {
    to: toNode(node),
    bearer: asNobody,
    method: 'POST' as const,
    path: login.path,
    form: { [login.username]: name, [login.password]: 'made-up' },
    headers: { 'x-forwarded-for': RESERVED_CLIENT_ADDRESS },
  };
  return { kind: 'http', key: requestKey({ ...parts, nth }), effect: 'mutates', factors: factorsOf(parts.to, parts.bearer), ...parts };
}

export function sessionRequest(ctx: CheckContext, node: string, account: DashboardAccount, loginNode: string): HttpRequest {
  const parts = {
    to: toNode(node),
    bearer: asNobody,
    method: 'GET' as const,
    path: ctx.contract.dashboard.probe,
    jar: jarOf(account, loginNode),
  };
  return {
    kind: 'http',
    key: requestKey(parts),
    effect: 'read',
    factors: { ...factorsOf(parts.to, parts.bearer), identity: account.id },
    ...parts,
  };
}

export function balancerSessionRequest(ctx: CheckContext, account: DashboardAccount, nth: number): HttpRequest {
  const jar = jarOf(account, destinationName(BALANCER));
  const parts = { to: BALANCER, bearer: asNobody, method: 'GET' as const, path: ctx.contract.dashboard.probe, jar, fresh: true };
  const factors = { ...factorsOf(parts.to, parts.bearer), identity: account.id };
  return { kind: 'http', key: requestKey({ ...parts, nth }), effect: 'read', factors, ...parts };
}

function dashboardAction(
  account: DashboardAccount,
  node: string,
  parts: Pick<HttpRequest, 'method' | 'path' | 'body'>,
  nth?: string,
): HttpRequest {
  const sessionParts = { to: toNode(node), bearer: asNobody, ...parts, jar: jarOf(account, node) };
  return {
    kind: 'http',
    key: requestKey({ ...sessionParts, ...omitUndefined({ nth }) }),
    effect: 'mutates',
    factors: { ...factorsOf(sessionParts.to, sessionParts.bearer), identity: account.id },
    ...sessionParts,
  };
}

export function saveRotationRequest(
  { contract }: CheckContext,
  node: string,
  account: DashboardAccount,
  id: string,
  config: unknown,
): HttpRequest {
  const { rotation } = contract.dashboard;
  return dashboardAction(account, node, { method: 'POST', path: rotation.path, body: { [rotation.id]: id, [rotation.config]: config } });
}

export const removeRotationRequest = ({ contract }: CheckContext, node: string, account: DashboardAccount, id: string): HttpRequest =>
  dashboardAction(account, node, { method: 'DELETE', path: `${contract.dashboard.rotation.path}/${encodeURIComponent(id)}` });

export const reloadRequest = ({ contract }: CheckContext, node: string, account: DashboardAccount, nth: string): HttpRequest =>
  dashboardAction(account, node, { method: 'POST', path: contract.dashboard.reload, body: {} }, nth);
