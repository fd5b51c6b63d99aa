import { get } from 'es-toolkit/compat';
import type { SpecMutant, WrittenSpec } from './spec-mutants.js';

const TEXT = 'Card 4111 1111 1111 1111 for Zu\u0308rich at gate 17,\nbooking number 99, version 1.15';
const PROMPT = 'Read the ticket';

/** The fake provider streams this reply in several chunks. */
export const SPLIT_REPLY = { when: { contains: PROMPT }, text: TEXT };

/** Marks a text that goes into the file as it is, so that YAML may misread it. */
const unquoted = (text: string): string => `UNQUOTED(${encodeURIComponent(text)})`;

export const withoutQuotes = (yaml: string): string => yaml.replaceAll(/UNQUOTED\((.*?)\)/g, (_mark, text) => decodeURIComponent(text));

function refusalMutants(spec: WrittenSpec): readonly SpecMutant[] {
  if (get(spec, 'expect.status') !== '4xx') return [];
  const chat = { request: 'POST /api/u/alice/chat/completions', json: { model: 'user-provider/alice-home', message: [] } };
  return [
    { kind: 'cannot fail', change: 'an invalid body', spec: { ...spec, ...chat } },
    { kind: 'cannot fail', change: 'an invalid body of the owner', spec: { ...spec, ...chat, as: 'alice' } },
    { kind: 'cannot fail', change: 'a wrong method', spec: { ...spec, as: 'ops', request: 'GET /api/v1/chat/completions' } },
  ];
}

/** Returns mutants that spell every name correctly, and still demand what is false or what cannot fail. */
export function meaningMutants(spec: WrittenSpec, random: () => number): readonly SpecMutant[] {
  const chat = spec['chat'];
  if (typeof chat !== 'object' || get(spec, 'expect.refused') !== undefined) return refusalMutants(spec);
  const draw = <T>(items: readonly T[]): T | undefined => items[Math.floor(random() * items.length)];
  const mutant = (kind: SpecMutant['kind'], fields: object, expect: object | undefined): SpecMutant => ({
    kind,
    change: JSON.stringify(expect),
    spec: { name: kind, as: spec['as'], chat: fields, expect },
  });
  const ticket = { model: 'beta/chat-model', prompt: PROMPT };
  const start = Math.floor(random() * 15);
  const banned = TEXT.slice(start, start + 12);
  const misread = ['007', '0x11', '+99', '1.10', '99.0', 'booking number #4711', '!no gate'].map((text) => ({ contains: unquoted(text) }));
  const sameText = [{ not: { contains: 'Zürich' } }, { not: { contains: '17, booking' } }];
  const alwaysMet = [{ contains: '' }, { matches: 'Paris|' }, { matches: '(Paris)?' }, { length: { min: 0 } }, { not: null }];
  return [
    mutant('stream', { ...ticket, stream: true }, { body: { not: draw([{ contains: banned }, { matches: banned }]) } }),
    mutant('as typed', ticket, { content: draw([...misread, ...sameText]) }),
    mutant('cannot fail', ticket, { content: draw(alwaysMet) }),
    ...(get(chat, 'tools') === undefined ? [] : [mutant('cannot fail', { ...chat, model: 'alpha/chat-model' }, { toolCall: false })]),
  ];
}
