import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { summarizeReply } from '../../faults/observe/chat.js';
import type { Lab } from '../../model/lab.js';
import { omitUndefined } from '../../support/omit-undefined.js';
import { type Reply, type SendOptions, send } from '../../support/send.js';
import { identityOf, type SpecRoute } from '../../topology/spec.js';

export const CHAT_PATH = '/api/v1/chat/completions';

/** An address as the cluster file declares it. */
export interface Address {
  readonly url: string;
  /** The `Host` header, if it differs from the URL. */
  readonly host?: string;
  /** `ca` is the path of the CA certificate to trust. */
  readonly tls?: { readonly ca: string };
}

export const clusterEntryAddress = (lab: Lab): Address => lab.internals.cluster.current().entry;

/** Sends a request as an application would, with the User-Agent of OpenAI's client library. */
export async function sendAsApplication({ url, host, tls }: Address, path: string, options: SendOptions = {}): Promise<Reply> {
  const headers = { 'user-agent': 'OpenAI/Python 1.51.0', ...omitUndefined({ host }), ...options.headers };
  const trust = tls === undefined ? {} : { ca: await readFile(tls.ca, 'utf8') };
  return send(`${url}${path}`, { ...options, headers, ...trust });
}

export const uniqueChatBody = (model: string) => ({ model, messages: [{ role: 'user', content: `lab ${randomUUID()}` }] });

export function callRoute(lab: Lab, address: Address, { model, identities }: SpecRoute): Promise<Reply> {
  const caller = identityOf(lab.spec, identities[0] ?? '');
  const path = caller.username === undefined ? CHAT_PATH : `/api/u/${caller.username}/chat/completions`;
  // The lab writes a model as `rotation:x`, but the API expects `rotation/x`.
  return sendAsApplication(address, path, { token: lab.token(caller.id), json: uniqueChatBody(model.replace(':', '/')) });
}

export const isAnswer = ({ status, text }: Reply): boolean => status === 200 && text.includes('"choices"');

export async function failingRoutes(lab: Lab): Promise<readonly string[]> {
  const failing: string[] = [];
  for (const route of lab.spec.routes) {
    const reply = await callRoute(lab, clusterEntryAddress(lab), route);
    if (!isAnswer(reply)) failing.push(`${route.id} gets ${summarizeReply(reply)}`);
  }
  return failing;
}
