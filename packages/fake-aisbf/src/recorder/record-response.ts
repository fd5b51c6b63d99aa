import { request } from 'undici';
import { type HostNames, normalise, recordedHeaders } from './normalise.js';
import { authorization, type RecordedResponse, type RequestToRecord } from './recording.js';

const headerText = (value: string | string[] | undefined): string => (Array.isArray(value) ? value.join(', ') : (value ?? ''));

/**
 * @param hosts the providers' addresses, each with the placeholder that replaces it
 * @throws if the node does not respond within 2 minutes (a failing rotation can take 30 seconds)
 */
export async function recordResponseTo(url: string, requestToRecord: RequestToRecord, hosts: HostNames): Promise<RecordedResponse> {
  const text = requestToRecord.text ?? (requestToRecord.body === undefined ? undefined : JSON.stringify(requestToRecord.body));
  const response = await request(new URL(requestToRecord.path, url), {
    method: requestToRecord.method,
    headers: { ...authorization(requestToRecord.bearer), ...(text === undefined ? {} : { 'content-type': 'application/json' }) },
    body: text ?? null,
    headersTimeout: 120_000,
    bodyTimeout: 120_000,
  }).catch((cause: unknown) => {
    throw new Error(
      `Failed to request ${requestToRecord.method} ${requestToRecord.path} (${requestToRecord.id}): no response. Please check that the node runs.`,
      { cause },
    );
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
