import { mapValues } from 'es-toolkit';
import { asIdentity, asNobody, factorsOf, getRequest } from '../../engine/probes/http.js';
import { destinationName, digest, requestKey } from '../../model/key.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import { type MultipartField, NOBODY, type RequestAction, type RequestBody } from '../../model/spec.js';
import type { StepCall } from '../step-call.js';
import { fillHeader, fillJson, fillPath, fillText, fillTexts, type Variables } from '../variables.js';

const BOUNDARY_DIGEST_LENGTH = 24;
const NO_VARIABLES: Variables = {};

/** The parts of a request that a step defines. {@link httpRequest} adds the target and the credentials. */
export type RequestParts = Pick<HttpRequest, 'method' | 'path' | 'headers' | 'body' | 'form' | 'rawBody'>;

/** Specs have their own jars, so that a spec which logs out does not disturb built-in checks. */
export const sessionName = (account: string, to: Destination): string => `${account}'s spec session on ${destinationName(to)}`;

/** The HTML standard escapes only these characters in the names of a multipart body. */
const escapeMultipartName = (name: string): string => name.replace(/["\r\n]/g, encodeURIComponent);

function multipartBody(fields: readonly MultipartField[], variables: Variables): Pick<RequestParts, 'rawBody' | 'headers'> {
  // The boundary depends on the content, so no captured value can contain it.
  const boundary = `aisbf-check-${digest([fields, variables], BOUNDARY_DIGEST_LENGTH)}`;
  const chunks = fields.flatMap(({ name, value, file }) => {
    const head = `--${boundary}\r\nContent-Disposition: form-data; name="${escapeMultipartName(name)}"`;
    if (file === undefined) return [`${head}\r\n\r\n${fillText(value, variables)}\r\n`];
    // Without variables, `fillHeader` only encodes the characters that a header cannot hold.
    const contentType = fillHeader(file.contentType, NO_VARIABLES);
    return [`${head}; filename="${escapeMultipartName(file.name)}"\r\nContent-Type: ${contentType}\r\n\r\n`, { base64: value }, '\r\n'];
  });
  return { rawBody: [...chunks, `--${boundary}--\r\n`], headers: { 'content-type': `multipart/form-data; boundary=${boundary}` } };
}

function bodyParts(body: RequestBody | undefined, variables: Variables): Omit<RequestParts, 'method' | 'path'> {
  switch (body?.kind) {
    case 'json':
      return { body: fillJson(body.value, variables) };
    case 'form':
      return { form: fillTexts(body.fields, variables) };
    case 'multipart':
      return multipartBody(body.fields, variables);
    case 'text':
      return { rawBody: [fillText(body.text, variables)], headers: { 'content-type': 'text/plain; charset=utf-8' } };
    default:
      return {};
  }
}

export function pathOf({ path, query = {} }: RequestAction, variables: Variables): string {
  const filled = fillPath(path, variables);
  const search = new URLSearchParams(fillTexts(query, variables)).toString();
  if (search === '') return filled;
  const separator = filled.includes('?') ? '&' : '?';
  return `${filled}${separator}${search}`;
}

export function requestParts(action: RequestAction, variables: Variables): RequestParts {
  const body = bodyParts(action.body, variables);
  const headers = { ...body.headers, ...mapValues(action.headers ?? {}, (value) => fillHeader(value, variables)) };
  return { method: action.method, path: pathOf(action, variables), ...body, ...(Object.keys(headers).length > 0 && { headers }) };
}

export function httpRequest({ ctx, spec, step, identity, to, id, options, pauseMs }: StepCall, parts: RequestParts): HttpRequest {
  const usesSession = ctx.cluster.dashboards?.some((account) => account.id === identity) === true;
  const bearer = usesSession || identity === NOBODY ? asNobody : asIdentity(identity);
  // An item sends the GET that a built-in check would send. They share the response, and stored records rest on its key.
  if (spec.itemId !== undefined && !usesSession) return getRequest(ctx, { to, bearer, path: parts.path });
  const targetAndCredentials = { to, bearer, ...(usesSession && { jar: sessionName(identity, to) }) };
  const [pathWithoutQuery] = parts.path.split('?', 1);
  const { endpoints } = ctx.contract;
  return {
    kind: 'http',
    // The call's id (`nth`) stands in for the headers and the body.
    key: requestKey({ ...targetAndCredentials, method: parts.method, path: parts.path, nth: id }),
    effect: step.effect,
    factors: { ...factorsOf(to, bearer), ...(usesSession && { identity }) },
    ...targetAndCredentials,
    ...parts,
    step: options,
    ...omitUndefined({ pauseMs }),
    ...(pathWithoutQuery === endpoints.health.path && { health: true }),
  };
}
