import { isJsonObject } from '../model/json-value.js';
import type { Json } from '../model/test-result.js';
import { isInferencePath, routedPath } from './inference-paths.js';
import { parseModel } from './model-grammar.js';
import { inferenceKindAt } from './provider-endpoints.js';

// A node passes these requests on to a provider as they are, and with the caller's token (docs/internals/aisbf 1.8).

/** A regular expression source for the paths below `/api/v1` and `/api/u/NAME` whose provider is named in the query. */
export const PROVIDER_RESOURCE =
  '(?:audio|images|video)/progress|(?:assistants|batch|files|fine-tunes|threads|usage|vector-stores)(?:/.*)?';

const RESOURCE_PATH = new RegExp(`/(?:v1|u/[^/]+)/(?:${PROVIDER_RESOURCE})$`);
/** Captures the provider in `engines/PROVIDER--MODEL/embeddings`. */
const ENGINE_PATH = /\/engines\/([^/]+?)--[^/]*\/(?:completions|embeddings)$/;
/** The studio's endpoints also take their model from fields such as `video_model`. */
const MODEL_FIELD = /(?:^|_)model$/;

interface Request {
  readonly method: string;
  readonly path: string;
  /** Undefined unless the body is JSON. */
  readonly body: Json | undefined;
}

function providerOfModel(model: Json | undefined): string | undefined {
  const parsed = typeof model === 'string' ? parseModel(model) : undefined;
  return parsed?.kind === 'provider' ? parsed.id : undefined;
}

/**
 * Returns the providers to which a node may pass a request on. The list is empty if the node handles the request itself.
 * An undefined entry stands for a provider that the request does not reveal, such as the member of a rotation.
 */
export function providersGivenRequest({ method, path, body }: Request): readonly (string | undefined)[] {
  const routed = routedPath(path);
  const query = new URLSearchParams(/\?(.*)/s.exec(path)?.[1]);
  const inQuery = [...query.getAll('provider'), ...query.getAll('model').map(providerOfModel)];
  if (method !== 'POST') return ['GET', 'DELETE'].includes(method) && RESOURCE_PATH.test(routed) ? inQuery : [];
  const [, inPath] = ENGINE_PATH.exec(routed) ?? [];
  if (inPath !== undefined) return [inPath];
  if (!isInferencePath(path) || inferenceKindAt(path) !== 'proxied') return [];
  const fields = isJsonObject(body) ? Object.entries(body) : [];
  const inBody = fields.filter(([name]) => MODEL_FIELD.test(name)).map(([, model]) => providerOfModel(model));
  return inBody.length === 0 ? [undefined] : [...inBody, ...inQuery];
}
