import type { Lab } from '../../model/lab.js';
import type { LabNode } from '../../model/lab-parts.js';
import { send } from '../../support/send.js';
import type { SpecIdentity } from '../../topology/spec.js';

/** Logs a user in to a node's dashboard and returns the session cookie. In a lab, a user's password is their API token. */
export const logInToDashboard = (lab: Lab, node: LabNode, user: SpecIdentity): Promise<string> =>
  logInWith(node, user.username ?? '', lab.token(user.id));

export async function logInWith(node: LabNode, username: string, password: string): Promise<string> {
  const response = await send(`${node.url}/dashboard/login`, { form: { username, password } });
  const setCookieHeaders = [response.headers['set-cookie'] ?? []].flat();
  const cookie = setCookieHeaders.map((line) => /^session=[^;]+/.exec(line)?.[0]).find((found) => found !== undefined);
  if (cookie === undefined) throw new Error(`Failed to log in on ${node.spec.id}: it returned ${response.status}. Please report this.`);
  return cookie;
}
