import { randomUUID } from 'node:crypto';
import { tokenCheckPath } from '../../components/nodes/ready.js';
import type { Lab } from '../../model/lab.js';
import type { LabNode } from '../../model/lab-parts.js';
import { type Reply, send } from '../../support/send.js';
import { labGlobalToken } from '../helpers/lab-access.js';
import { rankedProviders } from '../helpers/lab-providers.js';

/** A node looks an unknown token up in its database too. */
const UNKNOWN_TOKEN = 'lab-token-of-no-user';

/** Returns a user's token. It prefers the dedicated test user, whom no route uses. In a lab without users, it is made up. */
export function testUserToken(lab: Lab): string {
  const users = lab.spec.identities.filter(({ kind }) => kind === 'user');
  const user = users.find((identity) => identity.harness === true) ?? users[0];
  return user === undefined ? UNKNOWN_TOKEN : lab.token(user.id);
}

/** Sends a request with a user's token, which makes the node look that token up in its database. */
export function requestWithUserToken(lab: Lab, node: LabNode): Promise<Reply> {
  return send(`${node.url}${tokenCheckPath(lab)}`, { token: testUserToken(lab) });
}

export interface ChatOptions {
  /** The default is the model of `defaultLabProvider`. */
  readonly model?: string;
  /** Set to false to send no Authorization header. */
  readonly token?: false;
}

/** Returns the provider that chats go to by default: the first one that works. */
export function defaultLabProvider(lab: Lab): { readonly id: string; readonly model: string } {
  const [first] = rankedProviders(lab.spec);
  if (first === undefined) throw new Error('Failed to call a provider: the lab has none. Please add one to providers.json.');
  return first;
}

/**
 * Sends a chat with a unique prompt, which no cache holds, to a node or the balancer. It uses the global token of the node's environment,
 * production or staging.
 */
export function sendUniqueChat(lab: Lab, node: Pick<LabNode, 'url'>, options: ChatOptions = {}): Promise<Reply> {
  const { id, model } = defaultLabProvider(lab);
  const isStagingNode = node === lab.staging;
  const token = isStagingNode ? lab.token(lab.spec.stagingIdentity.id) : labGlobalToken(lab);
  const credentials = options.token === false ? {} : { token };
  return send(`${node.url}/api/v1/chat/completions`, {
    ...credentials,
    json: { model: options.model ?? `${id}/${model}`, messages: [{ role: 'user', content: `lab ${randomUUID()}` }] },
  });
}

/** Formats a response as its status and the start of its body. */
export function summarizeReply({ status, text }: Reply): string {
  return `${status} ${text.slice(0, 120)}`;
}
