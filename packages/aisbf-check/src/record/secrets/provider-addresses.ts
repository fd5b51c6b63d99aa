import { responseView } from '../../contracts/http-response.js';
import { classifyStreamResponse } from '../../contracts/meaning.js';
import { isEventStream } from '../../contracts/stream-events.js';
import type { HttpResponse } from '../../model/observation.js';

/**
 * Which URLs of a text may be a provider's address. Only those are searched for a key in their path, because the id in an ordinary link
 * looks like a key too. `recognised` means those whose name or last segment says so.
 */
export type ProviderAddresses = 'all' | 'recognised' | 'none';

const NAME = 'endpoint|base[_-]?url|api[_-]?base';
const NAME_OF_FIELD = new RegExp(`${NAME}|error`, 'i');
/** Matches `"endpoint": "https://`, `name="endpoint" value="https://`, and `for url 'https://` in an error of Python's HTTP clients. */
const NAME_AND_SCHEME = new RegExp(String.raw`(?:${NAME}|for url)\W{1,20}(?:value\W{1,20})?(?:[a-z]{1,8}:\W{1,20})?$`, 'i');
const END_OF_API_PATH = /(?:\/|%2f)(?:v\d\w{0,8}|completions|embeddings)\W{0,20}$/i;

/** @param before the text before the host */
export const isRecognisedAddress = (before: string, hostAndPath: string): boolean =>
  NAME_AND_SCHEME.test(before) || END_OF_API_PATH.test(hostAndPath);

/** For the value of a header, a column or a key of a request. */
export const addressesInField = (name: string): ProviderAddresses => (NAME_OF_FIELD.test(name) ? 'all' : 'recognised');

/** A node also reports errors with status 200, as `error`, `last_error` or `aisbf_error`. In the text of a reply, the quotes are escaped. */
const ERROR_FIELD = /error"\s{0,8}:\s{0,8}(?:true|\{|"[^"])/;

/** Some releases drop the end of a stream, which is no error of its provider. */
const MAY_END_EARLY = true;

/** A model does not know its provider's address. An error may quote that address in any words, also in the form of a chat reply. */
export function addressesInBody(http: HttpResponse): ProviderAddresses {
  if (http.status >= 400 || ERROR_FIELD.test(http.body)) return 'all';
  if (isEventStream(http)) return classifyStreamResponse(responseView(http), MAY_END_EARLY).code === 'completed' ? 'none' : 'all';
  return http.body.includes('"choices"') ? 'none' : 'recognised';
}
