import { randomUUID } from 'node:crypto';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { type Reply, send } from '../../packages/lab/src/support/send.js';
import { identityOf } from '../../packages/lab/src/topology/spec.js';

/** Sends a chat request as an app does: to /api/v1 with a global token, or to the user's own path. */
export function chatAs(lab: Lab, url: string, identity: string, model: string, prompt: string = randomUUID()): Promise<Reply> {
  const { username } = identityOf(lab.spec, identity);
  const path = username === undefined ? '/api/v1' : `/api/u/${username}`;
  return send(`${url}${path}/chat/completions`, {
    token: lab.token(identity),
    json: { model: model.replace(':', '/'), messages: [{ role: 'user', content: prompt }] },
  });
}

/** Sends a streaming chat request and returns the chunks as they arrived. */
export async function streamAs(lab: Lab, url: string, identity: string, model: string): Promise<readonly string[]> {
  const response = await fetch(`${url}/api/v1/chat/completions`, {
    method: 'POST',
    headers: { authorization: `Bearer ${lab.token(identity)}`, 'content-type': 'application/json' },
    body: JSON.stringify({ model, stream: true, messages: [{ role: 'user', content: randomUUID() }] }),
  });
  const pieces: string[] = [];
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  for (let read = await reader?.read(); read?.done === false; read = await reader?.read()) pieces.push(read.value);
  return pieces;
}

/** Returns every pair of identity and model in the lab's routes. */
export function modelsOf(lab: Lab): readonly { readonly identity: string; readonly model: string }[] {
  return lab.spec.routes.flatMap(({ identities, model }) => identities.map((identity) => ({ identity, model })));
}

/** Replaces the ports in a cluster file with a placeholder. */
export function portless(clusterFile: string): string {
  return clusterFile.replaceAll(/127\.0\.0\.1:\d+/g, '127.0.0.1:PORT');
}
