import { escapeRegExp, isNil, isPlainObject, omitBy, uniq } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import { droppedFields, droppedMessageFields } from '../../contracts/release-limits.js';
import type { RunView } from '../../judge/run-view.js';
import { classifyError, type QuotedErrorClass } from '../../model/error-classes.js';
import { reachableProvidersOf } from './chats.js';
import { configuredNames, providerTypes } from './node-listings.js';
import { errorFieldsInText, errorFieldsOf, URL_IN_TEXT } from './stated-error.js';

/** An error of another class, such as a rate limit, has its own cause whatever it mentions. */
const CLASSES_THAT_MAY_DEMAND: readonly (QuotedErrorClass | undefined)[] = ['bad-request', 'server-error', undefined];

const QUOTE = String.raw`\\*['"\`]`;
const KIND_OF_NAME = '(?:field|param|parameter|property|argument)s?';

/** A name with an underscore is no English word. One such as `user` or `stop` counts only where the text marks it as a field. */
function patternFor(field: string): RegExp {
  const name = escapeRegExp(field);
  if (field.includes('_')) return new RegExp(String.raw`\b${name.replaceAll('_', '_?')}\b`, 'i');
  const quoted = `${QUOTE}${name}${QUOTE}`;
  const forms = [
    String.raw`\b${KIND_OF_NAME}(?:(?:${QUOTE})?: ${name}(?![\w ])|\W{0,3} ${quoted})`,
    String.raw`(?:${quoted}|\bthe ${name}) ${KIND_OF_NAME}\b`,
    `(?<!role:? )${quoted} is (?:a )?(?:required|missing)`,
    String.raw`\bmissing (?:required )?${quoted}(?! (?:role|message|turn))`,
    String.raw`(?:\bbody|\bmessages(?:\[\d+\]|\.\d+))\.${name}(?![\w.])`,
    String.raw`${QUOTE}(?:body${QUOTE}|messages${QUOTE}, ?\d+), ?${quoted}[\])]`,
  ];
  return new RegExp(forms.join('|'), 'i');
}

/** A field that the application set to null was not sent. */
const withoutNulls = (body: unknown): unknown => (isPlainObject(body) ? omitBy(body, isNil) : body);

function fieldsLostBy(view: RunView, chat: Exchange): readonly string[] {
  const { contract } = view.ctx;
  const { body } = chat.request;
  const types = reachableProvidersOf(chat).flatMap((provider) => providerTypes(view).get(provider) ?? []);
  return [...droppedFields(contract, withoutNulls(body)), ...droppedMessageFields(contract, body, types)];
}

/**
 * Returns the fields that a provider's error names, that the chat has, and that nodes drop.
 *
 * @example A message has `reasoning_content`, and the provider says "reasoning_content is missing". The result is that field.
 */
export function droppedFieldsNamedBy(view: RunView, chat: Exchange, errorText: string): readonly string[] {
  if (!CLASSES_THAT_MAY_DEMAND.includes(classifyError(errorFieldsInText(errorText)))) return [];
  const words = errorText.replaceAll(URL_IN_TEXT, '');
  return fieldsLostBy(view, chat).filter((field) => !configuredNames(view).includes(field) && patternFor(field).test(words));
}

/** Does the same for the errors of these chats. An error that a node wrote itself is about the request as the application sent it. */
export function droppedFieldsNamedIn(view: RunView, errors: readonly Exchange[]): readonly string[] {
  const ofProviders = errors.filter(({ reading }) => reading.author === 'provider');
  return uniq(ofProviders.flatMap((error) => droppedFieldsNamedBy(view, error, errorFieldsOf(error).text)));
}
