/** A node counts a provider's failures in memory. Its dashboard clears them in a fraction of the time of a restart. */

import { logInWith } from '../components/nodes/dashboard.js';
import { deleteProviderLocks, hasProviderLock } from '../components/nodes/provider-locks.js';
import { nodeUrls } from '../faults/helpers/lab-access.js';
import { DASHBOARD_ACCOUNT } from '../generated-files/build-setup.js';
import type { Lab } from '../model/lab.js';
import type { LabNode } from '../model/lab-parts.js';
import { send } from '../support/send.js';

const cookies = new WeakMap<LabNode, string>();

/** The proxy in front of a node costs CPU time, and no outage uses it. A container may be reachable only through it. */
export const shortestUrl = ({ engine }: Lab, node: LabNode): string => (engine === 'native' ? nodeUrls(node).directUrl : node.url);

/** A released node learns pauses from 429, and keeps them apart from the failures. Those of users' own providers are named `user:ID:PROVIDER`. */
async function providersWithPauses(url: string, cookie: string, providers: readonly string[]): Promise<readonly string[]> {
  const { status, text } = await send(`${url}/dashboard/rate-limits/data`, { cookie });
  if (status !== 200) return providers;
  return Object.keys(JSON.parse(text)).filter((id) => providers.includes(id) || id.startsWith('user:'));
}

/** @returns false if the dashboard has refused */
export async function forgetInDashboard(lab: Lab, node: LabNode, providers: readonly string[]): Promise<boolean> {
  const { spec, internals, nodeKind } = lab;
  const cookie =
    cookies.get(node) ??
    (await logInWith(node, spec.dashboardUsername ?? DASHBOARD_ACCOUNT, internals.secrets.dashboard).catch(() => undefined));
  if (cookie === undefined) return false;
  cookies.set(node, cookie);
  const post = async (path: string): Promise<boolean> =>
    (await send(`${shortestUrl(lab, node)}/dashboard/${path}`, { cookie, json: {} })).status === 200;
  const ids = providers.map(encodeURIComponent);
  const enable = async (): Promise<boolean> =>
    (await Promise.all(ids.map((id) => post(`api/provider/${id}/manual-enable`)))).every(Boolean);
  const paused = nodeKind === 'real' ? await providersWithPauses(shortestUrl(lab, node), cookie, providers) : [];
  await Promise.all(paused.map((id) => post(`rate-limits/${encodeURIComponent(id)}/reset`)));
  if (await enable()) return true;
  // A provider whose key only a rotation has cannot be enabled. A reload forgets all failures, and the connection to Redis too.
  if (!(await post('restart'))) {
    // The session may have ended.
    cookies.delete(node);
    return false;
  }
  // This connects to Redis again. Otherwise an outage of Redis would meet a node that has never used it.
  await enable();
  return true;
}

export async function forgetFailures(lab: Lab, node: LabNode, providers: readonly string[]): Promise<void> {
  if (providers.length === 0 || !node.running()) return;
  // The dashboard cannot end a lock.
  if (!(await hasProviderLock(node)) && (await forgetInDashboard(lab, node, providers))) return;
  await node.stop();
  await deleteProviderLocks(node);
  await node.restart();
}
