import type { NodeContext } from './node-context.js';

const JSON_MEDIA_TYPE = /^application\/([^;/]*\+)?json\s*(;|$)/i;

/**
 * Returns the text of a body that FastAPI would parse as JSON.
 * @throws if its content type is missing or another. FastAPI then rejects the raw bytes, and real AISBF fails to put them into its 422.
 */
export async function jsonBodyText({ req }: NodeContext): Promise<string> {
  const text = await req.text();
  if (text === '' || JSON_MEDIA_TYPE.test(req.header('content-type') ?? '')) return text;
  throw new Error('Object of type bytes is not JSON serializable (the request lacks Content-Type: application/json)');
}
