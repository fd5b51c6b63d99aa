import { randomUUID } from 'node:crypto';
import type { Lab } from '../../packages/lab/src/lab.js';
import { type Reply, send } from '../../packages/lab/src/send.js';
import { identityOf } from '../../packages/lab/src/spec/spec.js';

/** A chat of an app: global tokens on /api/v1, users below their own path. */
export function chatAs(lab: Lab, url: string, identity: string, model: string, prompt: string = randomUUID()): Promise<Reply> {
  const { username } = identityOf(lab.spec, identity);
  const path = username === undefined ? '/api/v1' : `/api/u/${username}`;
  return send(`${url}${path}/chat/completions`, {
    token: lab.token(identity),
    json: { model: model.replace(':', '/'), messages: [{ role: 'user', content: prompt }] },
  });
}

/** A streamed chat: what came, piece by piece. */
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

/** Who asks for what, by the lab's routes. */
export function modelsOf(lab: Lab): readonly { readonly identity: string; readonly model: string }[] {
  return lab.spec.routes.flatMap(({ identities, model }) => identities.map((identity) => ({ identity, model })));
}

/** The cluster file with its ports taken out. */
export function portless(clusterFile: string): string {
  return clusterFile.replaceAll(/127\.0\.0\.1:\d+/g, '127.0.0.1:PORT');
}
