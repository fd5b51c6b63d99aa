import type { Lab } from '../../model/lab.js';
import { send } from '../../support/send.js';
import { labGlobalToken } from '../helpers/lab-access.js';

/** Sends an embedding request with `bytes` of input and returns its status. The model does not exist, so no provider is called. */
export async function statusOfLargeRequest(lab: Lab, url: string, bytes: number): Promise<number> {
  const json = { model: 'lab-none/none', input: 'x'.repeat(bytes) };
  return (await send(`${url}/api/v1/embeddings`, { token: labGlobalToken(lab), json })).status;
}
