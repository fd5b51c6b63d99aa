import type { ClientOptions } from 'fake-aisbf';

export const STATUS_BY_CONTENT_TYPE = [
  [undefined, 500],
  ['application/x-www-form-urlencoded', 500],
  ['text/plain', 500],
  ['text/json', 500],
  ['Application/JSON; charset=utf-8', 200],
  ['application/vnd.api+json', 200],
] as const;

export async function chatStatusWith(contentType: string | undefined, { baseURL, apiKey }: ClientOptions): Promise<number> {
  // For a string, `fetch` would add a content type.
  const body = Buffer.from(JSON.stringify({ model: 'alpha/chat-model', messages: [{ role: 'user', content: `Sent as ${contentType}` }] }));
  // A released node closes the connection after a plain 500.
  const headers = {
    connection: 'close',
    authorization: `Bearer ${apiKey}`,
    ...(contentType !== undefined && { 'content-type': contentType }),
  };
  const response = await fetch(`${baseURL}/chat/completions`, { method: 'POST', headers, body });
  await response.text();
  return response.status;
}
