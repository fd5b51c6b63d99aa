import { z } from 'zod';
import type { HttpResponse } from '../model/observation.js';
import { shortenInMiddle } from '../model/shortened.js';
import { responseView } from './http-response.js';

/** A long message keeps this many characters of its beginning and of its end. The middle is left out. */
const HEAD_LENGTH = 300;
const TAIL_LENGTH = 200;
/** Only this many characters of a body are read. That is enough to get past the markup at the start of any page. */
const MAX_READ_LENGTH = 200_000;

/** Extracts the message of a JSON error. Nodes put it in `detail` or `error`, and providers in `error.message`. */
const jsonError = z.union([
  z.looseObject({ detail: z.string() }).transform(({ detail }) => detail),
  z.looseObject({ error: z.string() }).transform(({ error }) => error),
  z.looseObject({ error: z.looseObject({ message: z.string() }) }).transform(({ error }) => error.message),
]);

/** Returns the message of a response on one line: the title of a page, the text of a JSON error, or the body without markup. */
export function responseMessageOf(http: HttpResponse): string {
  const [, title] = /<title>([^<]+)<\/title>/i.exec(http.body) ?? [];
  const bodyWithoutTags = (): string => http.body.slice(0, MAX_READ_LENGTH).replace(/<[^<>]*>/g, ' ');
  const text = title ?? jsonError.safeParse(responseView(http).json).data ?? bodyWithoutTags();
  const line = text.slice(0, MAX_READ_LENGTH).replace(/\s+/g, ' ').trim();
  return shortenInMiddle(line, HEAD_LENGTH + TAIL_LENGTH, HEAD_LENGTH);
}
