import { request } from 'undici';
import { type HostNames, normalise, recordedHeaders } from './normalise.js';
import { authorization, type RecordedResponse, type RequestToRecord } from './recording.js';

const headerText = (value: string | string[] | undefined): string => (Array.isArray(value) ? value.join(', ') : (value ?? ''));

/**
 * Sends one request (`row`) to a real node and returns the response in the normalised form in which it is recorded.
 * @param hosts the providers' addresses, each with the placeholder that replaces it
 * @throws if the node does not respond within 2 minutes (a failing rotation can take 30 seconds)
 */
export async function recordResponseTo(url: string, row: RequestToRecord, hosts: HostNames): Promise<RecordedResponse> {
  const text = row.text ?? (row.body === undefined ? undefined : JSON.stringify(row.body));
  const response = await request(new URL(row.path, url), {
    method: row.method,
    headers: { ...authorization(row.bearer), ...(text === undefined ? {} : { 'content-type': 'application/json' }) },
    body: text ?? null,
    headersTimeout: 120_000,
    bodyTimeout: 120_000,
  }).catch((cause: unknown) => {
    throw new Error(`Failed to request ${row.method} ${row.path} (${row.id}): no response. Please check that the node runs.`, { cause });
  });
  const headers = Object.entries(response.headers).map(([name, value]) => [name, headerText(value)] as const);
  return normalise({
    status: response.statusCode,
    contentType: headerText(response.headers['content-type']),
    headers: recordedHeaders(headers),
    text: await response.body.text(),
    hosts,
  });
}
