import { uniq } from 'es-toolkit';
import { html } from 'hono/html';
import { interpretResponse } from '../../contracts/reading.js';
import { isFailedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { quote } from '../../specs/expect/values.js';
import { oneLine } from '../one-line.js';
import { type Conversation, shortened, type Turn } from '../specs/conversation.js';
import { STATUS_WORDS } from '../specs/spec-rows.js';
import { MARKS } from '../words.js';
import { EMPTY_MARKUP, type Markup } from './markup.js';

const turnHeading = ({ status }: Turn, index: number): Markup =>
  html`<p class="${status}">${MARKS[status]} turn ${index + 1}${status === 'pass' ? '' : ` ${STATUS_WORDS[status]}`}</p>`;

export function conversationField({ model, isStreamed, turns }: Conversation): Markup {
  const items = turns.map((turn, index) => {
    const messages = turn.lines.map(([speaker, text]) => html`<dt>${speaker}</dt><dd>${text || html`<i class="dim">no text</i>`}</dd>`);
    return html`<li>${turns.length === 1 ? EMPTY_MARKUP : turnHeading(turn, index)}<dl>${messages}</dl></li>`;
  });
  return html`<dt>conversation</dt><dd><p class="dim">with ${model}${isStreamed ? ', streamed' : ''}</p><ol class="turns">${items}</ol></dd>`;
}

/** Maps the quotation of each wrong reply that contains quotation marks, as JSON does, to the reply itself. */
const repliesByQuotation = memoizePerObject(({ cases, responses }: RunView): ReadonlyMap<string, string> => {
  const replies = cases.filter(isFailedCase).flatMap(({ result }) => {
    const decisive = responses.get(result.evidence[0] ?? '');
    const isChat = decisive?.question.kind === 'http' && decisive.question.chat !== undefined;
    const text = isChat ? interpretResponse(decisive.question, decisive.outcome).meaning.text : undefined;
    return text ?? [];
  });
  const pairs = uniq(replies).flatMap((reply) => uniq([quote(reply), oneLine(quote(reply))]).map((quotation) => ({ quotation, reply })));
  // A quotation is cut short, so replies with the same beginning share it. It then stays as it is.
  const certain = [...Map.groupBy(pairs, ({ quotation }) => quotation).values()].flatMap((alike) => (alike.length === 1 ? alike : []));
  return new Map(certain.filter(({ reply }) => reply.includes('"')).map(({ quotation, reply }) => [quotation, shortened(reply)]));
});

/** A result quotes a reply as a JSON string, to fit one line of a terminal. A page has room for the reply without those escapes. */
export function withPlainReplies(text: string, view: RunView): string {
  const quoted = [...repliesByQuotation(view)].find(([quotation]) => text.includes(quotation));
  return quoted === undefined ? text : text.replaceAll(quoted[0], () => quoted[1]);
}
