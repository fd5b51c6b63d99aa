import type { DashboardAccount } from '../../cluster-file/cluster.js';
import { destinationName, requestKey } from '../../model/key.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { asNobody, factorsOf, toNode } from './http.js';

const BALANCER: Destination = { kind: 'balancer' };

/** The cookies of that account's login on that node. */
const jarOf = (account: DashboardAccount, node: string): string => `${account.id}'s session from ${node}`;

/**
 * The login form of a node, filled in. It changes nothing but what a node notes of every login (the time, and an old kind of password
 * hash is renewed), so it counts as a read.
 */
export const loginRequest = (ctx: CheckContext, node: string, account: DashboardAccount): HttpRequest =>
  loginAt(ctx, toNode(node), account);

/** Builds the request that posts the dashboard's login form through the balancer. */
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
 * An address for documentation, which belongs to nobody: a node counts failed logins by name and by the first address in X-Forwarded-For, and
 * requests to one process through two addresses would be counted apart by where they come from.
 */
const NOBODYS_ADDRESS = '192.0.2.1';

/** What shows how a process lists methods. On a connection of its own: a balancer at that address may lead it to another process. */
export function methodsRequest(ctx: CheckContext, node: string, nth: number): HttpRequest {
  const { path } = ctx.contract.dashboard.manyMethods;
  const parts = { to: toNode(node), bearer: asNobody, method: 'HEAD' as const, path, fresh: true };
  return { kind: 'http', key: requestKey({ ...parts, nth }), effect: 'read', factors: factorsOf(parts.to, parts.bearer), ...parts };
}

/**
 * A login under a made-up name, which fails. The node forgets it within minutes and counts it for nobody else. It is no read: at any login a
 * released node removes expired sign-ups, and a system that watches logins may raise an alarm.
 */
export function failedLogin(ctx: CheckContext, node: string, name: string, nth: string): HttpRequest {
  const { login } = ctx.contract.dashboard;
  const parts = {
    to: toNode(node),
    bearer: asNobody,
    method: 'POST' as const,
    path: login.path,
    form: { [login.username]: name, [login.password]: 'made-up' },
    headers: { 'x-forwarded-for': NOBODYS_ADDRESS },
  };
  return { kind: 'http', key: requestKey({ ...parts, nth }), effect: 'mutates', factors: factorsOf(parts.to, parts.bearer), ...parts };
}

/** The dashboard's probe of one node with the session that another gave. */
export function sessionRequest(ctx: CheckContext, node: string, account: DashboardAccount, from: string): HttpRequest {
  const parts = {
    to: toNode(node),
    bearer: asNobody,
    method: 'GET' as const,
    path: ctx.contract.dashboard.probe,
    jar: jarOf(account, from),
  };
  return {
    kind: 'http',
    key: requestKey(parts),
    effect: 'read',
    factors: { ...factorsOf(parts.to, parts.bearer), identity: account.id },
    ...parts,
  };
}

/** The dashboard's probe through the balancer, on a new connection, with the cookies of {@link balancerLoginRequest}. */
export function balancerSessionRequest(ctx: CheckContext, account: DashboardAccount, nth: number): HttpRequest {
  const jar = jarOf(account, destinationName(BALANCER));
  const parts = { to: BALANCER, bearer: asNobody, method: 'GET' as const, path: ctx.contract.dashboard.probe, jar, fresh: true };
  const factors = { ...factorsOf(parts.to, parts.bearer), identity: account.id };
  return { kind: 'http', key: requestKey({ ...parts, nth }), effect: 'read', factors, ...parts };
}

/** One thing that a person does on that node's dashboard after the login there. */
function doneThere(
  account: DashboardAccount,
  node: string,
  parts: Pick<HttpRequest, 'method' | 'path' | 'body'>,
  nth?: string,
): HttpRequest {
  const all = { to: toNode(node), bearer: asNobody, ...parts, jar: jarOf(account, node) };
  return {
    kind: 'http',
    key: requestKey({ ...all, ...omitUndefined({ nth }) }),
    effect: 'mutates',
    factors: { ...factorsOf(all.to, all.bearer), identity: account.id },
    ...all,
  };
}

/** Saves a rotation of the account's user. */
export function saveRotation(
  { contract }: CheckContext,
  node: string,
  account: DashboardAccount,
  id: string,
  config: unknown,
): HttpRequest {
  const { rotation } = contract.dashboard;
  return doneThere(account, node, { method: 'POST', path: rotation.path, body: { [rotation.id]: id, [rotation.config]: config } });
}

/** Takes a rotation of the account's user away. */
export const removeRotation = ({ contract }: CheckContext, node: string, account: DashboardAccount, id: string): HttpRequest =>
  doneThere(account, node, { method: 'DELETE', path: `${contract.dashboard.rotation.path}/${encodeURIComponent(id)}` });

/** Makes the node forget what it keeps of the account's user. */
export const reloadRequest = ({ contract }: CheckContext, node: string, account: DashboardAccount, nth: string): HttpRequest =>
  doneThere(account, node, { method: 'POST', path: contract.dashboard.reload, body: {} }, nth);
