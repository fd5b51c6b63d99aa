import { compact, isPlainObject, omit, pick } from 'es-toolkit';
import { withoutMarkers } from '../model/cache-marker.js';
import { omitUndefined } from '../model/omit-undefined.js';
import type { HttpRequest } from '../model/probe-request.js';
import { withoutParameters } from '../model/url-parameters.js';
import type { RequestOutline } from './difference.js';

/** A run makes prompts, queries and names unique with hexadecimal digests of at least this length. */
const DIGEST = /[0-9a-f]{8,}/g;

const fieldsOf = ({ body }: HttpRequest): Readonly<Record<string, unknown>> => (isPlainObject(body) ? body : {});

function callerOf({ bearer, jar }: HttpRequest): string | undefined {
  switch (bearer.kind) {
    case 'none':
      return jar === undefined ? undefined : 'a dashboard user';
    case 'identity':
      return bearer.id;
    case 'neighbour':
      return `the token of ${bearer.name}`;
    case 'wrong':
      return 'a wrong token';
    case 'rate-limit':
      return 'the token for the rate limit';
    case 'ephemeral':
      return 'a new token';
  }
}

/** Returns a text that is the same for equal requests. They may differ in their target, and in what the run adds to make them unique. */
export function equalityKeyOf(request: HttpRequest, spec: string | undefined, entryHeaders: readonly string[]): string {
  const { method, path, bearer, form, rawBody, bodyBytes, chat, step } = request;
  // In the chat of a ticket, the balancer may get the declared values of these headers.
  const headers = chat === undefined ? request.headers : request.headers && omit(request.headers, entryHeaders);
  // Each node has its own session for logins and changes, but a session is read on all nodes.
  const session = method === 'GET' ? request.jar : undefined;
  const isBuiltInChat = chat !== undefined && step === undefined;
  const body = isBuiltInChat ? pick(fieldsOf(request), ['model', 'stream']) : request.body;
  const content = withoutMarkers(JSON.stringify([path, bearer, session, headers, body, form, rawBody, bodyBytes])).replace(DIGEST, '');
  return JSON.stringify([method, callerOf(request), spec, content]);
}

/** Nearly every client sends these, so they tell no request from another. */
const USUAL_HEADER = /^(content-type|accept): (application\/json(; ?charset=utf-8)?|\*\/\*)$/i;

function headersText({ headers = {}, step }: HttpRequest): string | undefined {
  const entries = Object.entries(headers);
  if (step === undefined) return entries[0]?.join(': ');
  // The values in a spec may hold a customer's data.
  const names = entries.filter((entry) => !USUAL_HEADER.test(entry.join(': '))).map(([name]) => name);
  return names.length === 0 ? undefined : `with ${names.join(', ')}`;
}

function optionsOf(request: HttpRequest): readonly string[] {
  const { bodyBytes } = request;
  const isStreamed = fieldsOf(request)['stream'] === true;
  return compact([isStreamed && 'streamed', bodyBytes !== undefined && `${bodyBytes} bytes`, headersText(request)]);
}

export function outlineRequest(request: HttpRequest, spec: string | undefined): RequestOutline {
  const { model } = fieldsOf(request);
  const options = optionsOf(request);
  return {
    method: request.method,
    path: withoutParameters(request.path),
    ...omitUndefined({ model: typeof model === 'string' ? model : undefined, caller: callerOf(request), spec }),
    ...(options.length > 0 && { options }),
  };
}
