import { z } from 'zod';
import type { HttpResponse } from '../model/observation.js';
import { shortened } from '../model/shortened.js';
import { responseView } from './http-response.js';

/** So much of the beginning and of the end of a long error is kept. */
const [HEAD, TAIL] = [300, 200];
/** More than the markup before the first words of any page. */
const MAX_READ = 200_000;

/** Where JSON keeps what went wrong: nodes say `detail` or `error`, providers `error.message`. */
const jsonError = z.union([
  z.looseObject({ detail: z.string() }).transform(({ detail }) => detail),
  z.looseObject({ error: z.string() }).transform(({ error }) => error),
  z.looseObject({ error: z.looseObject({ message: z.string() }) }).transform(({ error }) => error.message),
]);

/** What a page, a JSON error or a text says, without its markup. */
export function wordsIn(http: HttpResponse): string {
  const [, title] = /<title>([^<]+)<\/title>/i.exec(http.body) ?? [];
  const text = title ?? jsonError.safeParse(responseView(http).json).data ?? http.body.slice(0, MAX_READ).replace(/<[^<>]*>/g, ' ');
  return shortened(text.slice(0, MAX_READ).replace(/\s+/g, ' ').trim(), HEAD + TAIL, HEAD);
}
