import { randomUUID } from 'node:crypto';
import { cacheMarker, type ExpectedResponse, failureOfResponse, type ResponseFailure, selectionMarker } from 'aisbf-check/runs';

/** Describes the response that an application got to one request. */
export interface ApplicationResult {
  /** Null means that no response arrived. */
  readonly status: number | null;
  /** Null means that the response met the expectations. */
  readonly failure: ResponseFailure | 'no-response' | 'incomplete' | null;
}

/** Returns invisible text that makes a prompt unique, so that neither the response cache nor an autoselect's cache knows it. */
export const cacheBypass = (): string => selectionMarker(cacheMarker(randomUUID()));

/** Returns undefined if the body ends early. */
async function readBody({ body }: Response, elapsedMs: () => number) {
  const parts: Uint8Array[] = [];
  const arrivalsMs: number[] = [];
  try {
    for await (const part of body ?? []) {
      parts.push(part);
      arrivalsMs.push(elapsedMs());
    }
  } catch {
    return undefined;
  }
  return { body: Buffer.concat(parts).toString(), arrivalsMs };
}

/**
 * Sends one request, and evaluates its response as a spec would. A 200 with the wrong content is a failure.
 * @param send calls `fetch`, or another client that returns a `Response`. If it throws, the failure is `no-response`.
 */
export async function resultOf(send: () => Promise<Response>, expected: ExpectedResponse): Promise<ApplicationResult> {
  const start = performance.now();
  const elapsedMs = (): number => performance.now() - start;
  const response = await send().catch(() => undefined);
  if (response === undefined) return { status: null, failure: 'no-response' };
  const { status, headers } = response;
  const headersMs = elapsedMs();
  const read = await readBody(response, elapsedMs);
  if (read === undefined) return { status, failure: 'incomplete' };
  const received = { status, headers: Object.fromEntries(headers), headersMs, ...read, durationMs: elapsedMs() };
  return { status, failure: failureOfResponse(expected, received) ?? null };
}
