import { randomUUID } from 'node:crypto';
import type { Lab } from '../../lab.js';
import type { LabNode } from '../../lab-parts.js';
import { tokenDoor } from '../../ready.js';
import { type Reply, send } from '../../send.js';

/** Has a node look up a user's token: that of the harness's own user, which no route uses, or else anybody's. */
export function probeAsUser(lab: Lab, node: LabNode): Promise<Reply> {
  const users = lab.spec.identities.filter(({ kind }) => kind === 'user');
  const user = users.find(({ harness }) => harness === true) ?? users[0];
  return send(`${node.url}${tokenDoor(lab)}`, { token: user === undefined ? '' : lab.token(user.id) });
}

export interface ChatOptions {
  /** Default: one provider's model, directly. */
  readonly model?: string;
  /** False: no Authorization header. */
  readonly token?: false;
}

/** The provider of the usual request. */
export function usualProvider(lab: Lab): { readonly id: string; readonly model: string } {
  const [first] = lab.spec.providers;
  if (first === undefined) throw new Error('Failed to call a provider: the lab has none. Please report this.');
  return first;
}

/** One completion of a prompt never asked before, sent to one node, or to the balancer, with a global token of its environment. */
export function chatOn(lab: Lab, node: Pick<LabNode, 'url'>, options: ChatOptions = {}): Promise<Reply> {
  const { id, model } = usualProvider(lab);
  const token = node === lab.staging ? lab.token(lab.spec.stagingIdentity.id) : lab.internals.secrets.own;
  return send(`${node.url}/api/v1/chat/completions`, {
    ...(options.token === false ? {} : { token }),
    json: { model: options.model ?? `${id}/${model}`, messages: [{ role: 'user', content: `lab ${randomUUID()}` }] },
  });
}

/** Status and the beginning of what was answered, for a person. */
export function inShort({ status, text }: Reply): string {
  return `${status} ${text.slice(0, 120)}`;
}
