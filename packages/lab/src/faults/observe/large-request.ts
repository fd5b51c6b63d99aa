import type { Lab } from '../../lab.js';
import { send } from '../../send.js';

/** The status of an embedding for a model that nobody has, with a text of that length: no provider is called. */
export async function statusOfLargeRequest(lab: Lab, url: string, bytes: number): Promise<number> {
  const json = { model: 'lab-none/none', input: 'x'.repeat(bytes) };
  return (await send(`${url}/api/v1/embeddings`, { token: lab.internals.secrets.own, json })).status;
}
