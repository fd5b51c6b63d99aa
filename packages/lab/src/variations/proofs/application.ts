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

function callRoute(lab: Lab, address: Address, { model, identities }: SpecRoute): Promise<Reply> {
  const caller = identityOf(lab.spec, identities[0] ?? '');
  const path = caller.username === undefined ? CHAT_PATH : `/api/u/${caller.username}/chat/completions`;
  // The lab writes a model as `rotation:x`, but the API expects `rotation/x`.
  return sendAsApplication(address, path, { token: lab.token(caller.id), json: uniqueChatBody(model.replace(':', '/')) });
}

const isAnswer = ({ status, text }: Reply): boolean => status === 200 && text.includes('"choices"');

export async function failingRoutes(lab: Lab): Promise<readonly string[]> {
  const failing: string[] = [];
  for (const route of lab.spec.routes) {
    const reply = await callRoute(lab, clusterEntryAddress(lab), route);
    if (!isAnswer(reply)) failing.push(`${route.id} gets ${summarizeReply(reply)}`);
  }
  return failing;
}

/** The lab's providers name themselves in their text, unless a dialect leaves it empty. */
const providerOf = ({ text }: Reply): string => /hello from (\S+)/.exec(text)?.[1] ?? 'a provider';

/**
 * Calls each route, and returns a function that calls them again and describes those that no longer reach the same provider.
 * The chats go straight to a node, and its own 429 does not count, because the run and this application share their address and tokens.
 */
export async function watchRoutes(lab: Lab): Promise<() => Promise<readonly string[]>> {
  const [node] = lab.nodes;
  const address = node === undefined ? clusterEntryAddress(lab) : { url: `http://${node.own.host}:${node.own.port}` };
  const providersBefore = new Map<SpecRoute, string>();
  for (const route of lab.spec.routes) {
    const reply = await callRoute(lab, address, route);
    if (isAnswer(reply)) providersBefore.set(route, providerOf(reply));
  }
  return async () => {
    const changes: string[] = [];
    for (const [route, before] of providersBefore) {
      const reply = await callRoute(lab, address, route);
      const after = isAnswer(reply) ? providerOf(reply) : summarizeReply(reply);
      if (after !== before && reply.status !== 429)
        changes.push(`"${route.id}" reached ${before} before the run, and gets ${after} after it`);
    }
    return changes;
  };
}
