import type { Lab } from './lab.js';
import type { LabNode } from './lab-parts.js';
import { send } from './send.js';
import type { SpecIdentity } from './spec/spec.js';

/** Logs a user in on a node's dashboard, whose password is the user's token in every lab. @returns the cookie */
export async function loggedIn(lab: Lab, node: LabNode, user: SpecIdentity): Promise<string> {
  const response = await send(`${node.url}/dashboard/login`, {
    form: { username: user.username ?? '', password: lab.token(user.id) },
  });
  const set = [response.headers['set-cookie'] ?? []].flat();
  const cookie = set.map((line) => /^session=[^;]+/.exec(line)?.[0]).find((found) => found !== undefined);
  if (cookie === undefined) throw new Error(`Failed to log in on ${node.spec.id}: it answered ${response.status}. Please report this.`);
  return cookie;
}
