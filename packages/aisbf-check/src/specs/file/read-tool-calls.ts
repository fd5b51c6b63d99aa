import { partition } from 'es-toolkit';
import { didYouMean } from '../../model/did-you-mean.js';
import type { Assertion, ChatAction, ExpectedCall } from '../../model/spec.js';
import { offeredTools } from '../expect/tool-calls.js';
import type { Field } from './field.js';
import { readExpressionMatchers } from './read-matcher.js';
import { variablesIn } from './variables.js';

/** A call is written as `{ name, arguments }`, or as just the name. */
const nameOf = (call: Field): string => String(call.get('name').or(call).value);

function readCall(field: Field): ExpectedCall {
  const entries = readExpressionMatchers(field.get('arguments')).map(({ expression, matcher }) => [expression, matcher] as const);
  return { name: nameOf(field), ...(entries.length > 0 && { arguments: Object.fromEntries(entries) }) };
}

const mayBeOneTool = (a: string, b: string): boolean => a === b || variablesIn(a + b).length > 0;

function readRequiredCalls(fields: readonly Field[]): readonly Assertion[] {
  const listed = fields.map((field) => ({ call: readCall(field), at: field.location }));
  return listed.map(({ call, at }, index) => {
    const besides = listed.slice(0, index).flatMap((earlier) => (mayBeOneTool(earlier.call.name, call.name) ? earlier.call : []));
    return { kind: 'toolCall', ...call, ...(besides.length > 0 && { besides }), at };
  });
}

const forbiddenIn = (toolCall: Field): readonly Field[] => toolCall.items.flatMap((item) => item.get('not').items);

export function readToolCalls(field: Field): readonly Assertion[] {
  if (field.value === false) return [{ kind: 'noToolCall', at: field.location }];
  const exactly = field.get('exactly');
  const [named, unnamed] = partition(field.items, (item) => typeof item.value === 'string' || item.get('name').exists);
  for (const item of unnamed) {
    if (item.keys.length === 0 || item.get('arguments').exists) item.get('name').failAsMissing('which tool is called?');
  }
  if (exactly.exists && named.length > 0) exactly.failKey('list every call under exactly, and none beside it');
  return [
    ...readRequiredCalls([...named, ...exactly.items]),
    ...forbiddenIn(field).map((call): Assertion => ({ kind: 'forbiddenToolCall', ...readCall(call), at: call.location })),
    ...(exactly.exists ? [{ kind: 'noOtherToolCall', names: exactly.items.map(nameOf), at: exactly.location } as const] : []),
  ];
}

/** A ban on a tool that is not offered tests nothing. A default is meant for many chats, so only its misspelling is reported. */
export function warnOfIdleBans(own: Field, inherited: Field | undefined, { fields }: ChatAction): void {
  if (own.value === false && [fields['tools'] ?? []].flat().length === 0)
    own.warnAsUnclear('the chat offers no tool, so none can be called; add tools');
  const offered = offeredTools(fields).map(({ name }) => name);
  const ownBans = forbiddenIn(own);
  for (const ban of [...ownBans, ...(inherited ? forbiddenIn(inherited) : [])]) {
    const name = nameOf(ban);
    const suggestion = didYouMean(name, offered);
    if (!offered.some((tool) => mayBeOneTool(tool, name)) && (ownBans.includes(ban) || suggestion !== ''))
      ban.warnAsUnclear(`the chat does not offer ${name}, so the model is unlikely to call it${suggestion || '; add it to tools'}`);
  }
}
