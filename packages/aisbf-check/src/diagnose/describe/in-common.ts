import type { Responded } from '../../contracts/exchange.js';
import { failed, passed, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { pathRoot } from '../../model/path-root.js';
import { decisiveExchange } from '../facts/gateway-responses.js';

const PROPERTIES: readonly { readonly of: (exchange: Responded) => string; readonly inWords: (value: string) => string }[] = [
  { of: ({ request }) => request.method, inWords: (method) => `${method} request` },
  { of: ({ request }) => pathRoot(request.path), inWords: (path) => `request below ${path}` },
  { of: ({ request }) => (request.chat?.stream ? 'with' : 'without'), inWords: (word) => `request ${word} a stream` },
];

/** What only the failing requests are: `every POST request fails, and no other`. Nothing where the others are of the same kind. */
export function inCommon(errors: readonly Responded[], all: readonly Responded[]): readonly string[] {
  const set = new Set(errors);
  const others = all.filter((one) => !set.has(one));
  if (errors.length < 2 || others.length === 0) return [];
  for (const { of, inWords } of PROPERTIES) {
    const [value, another] = unique(errors.map(of));
    if (value !== undefined && another === undefined && !others.some((one) => of(one) === value))
      return [`every ${inWords(value)} fails, and no other`];
  }
  return [];
}

/** Which of these chats fail, where not all do. */
export function whichChatsFail(view: RunView, chats: readonly JudgedCase[]): readonly string[] {
  const exchangesOf = (cases: readonly JudgedCase[]) => cases.flatMap((testCase) => decisiveExchange(view, testCase) ?? []);
  const [errors, others] = [exchangesOf(chats.filter(failed)), exchangesOf(chats.filter(passed))];
  if (errors.length === 0 || others.length === 0) return [];
  const [kind] = inCommon(errors, others);
  return [kind ?? `only part of the requests fail: ${errors.length} of ${errors.length + others.length} chats`];
}
