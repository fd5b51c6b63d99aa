import type { ChatMeaning } from './contract.js';

/** The client library httpx appends this link to every status that it reports. */
const HELP_LINK = /\s*For more information check: \S+$/;

const MAX_SUMMARY_LENGTH = 300;

interface Reading {
  readonly meaning: ChatMeaning;
  readonly words: string;
}

/** A rotation that called no member has no last error, and gives its reason as the Markdown text of a completion. */
const rotationSummaryOf = ({ code, text }: ChatMeaning): string | undefined =>
  code === 'all-providers-failed' ? text?.slice(0, MAX_SUMMARY_LENGTH).replaceAll('**', '').replace(/\s+/g, ' ').trim() : undefined;

/** Returns the error of a response as the node wrote it. If a node tried several providers in turn, this is the error of the last attempt. */
export const errorTextIn = ({ meaning, words }: Reading): string =>
  (meaning.lastError ?? meaning.streamError ?? rotationSummaryOf(meaning) ?? words).replace(HELP_LINK, '');

/** A node quotes an OpenAI error object as JSON or as a Python dictionary, and may cut it off. */
export function quotedField(text: string, name: string): string | undefined {
  const [, doubleQuoted, singleQuoted] =
    new RegExp(String.raw`["']${name}["']: ?(?:"((?:[^"\\]|\\.)+)"|'((?:[^'\\]|\\.)+)')`).exec(text) ?? [];
  return (doubleQuoted ?? singleQuoted)?.replace(/\\([\\'"n])/g, (_, escaped: string) => (escaped === 'n' ? ' ' : escaped));
}

/** Replaces an error object within a text by its message and code. A gateway such as OpenRouter wraps the error of its own provider in `raw`. */
export function innermostMessage(text: string): string {
  const start = text.search(/\[?\{\s*["']/);
  const message = quotedField(text, 'raw') ?? quotedField(text, 'message');
  if (start === -1 || message === undefined) return text;
  const names = ['code', 'param'].flatMap((field) => quotedField(text, field) ?? []).filter((name) => !message.includes(name));
  return `${text.slice(0, start)}${innermostMessage(message)}${names.length === 0 ? '' : ` (${names.join(', ')})`}`;
}

/** Returns the route, provider or model that a node says it cannot find. It may be a member of the route that was called. */
export const missingNameIn = (text: string): string | undefined =>
  /^(?:400: )?(?:User )?(?:rotation|autoselect|provider|model) '?([^']+?)'? not found/i.exec(text)?.[1];
