import { memoize } from 'es-toolkit';
import { failedWith } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { Guard, Phrases } from '../findings/catalogue-entry.js';
import { fieldNamed } from './fields.js';
import { type Match, SCOPES } from './scopes.js';
import { type Test, TRAITS } from './traits.js';

/** @throws {Error} if a page uses a name that the table lacks */
export function named<T>(table: Readonly<Record<string, T>>, name: string): T {
  const found = table[name];
  if (found !== undefined) return found;
  throw new Error(`Failed to read a page of docs/findings: "${name}" is unknown. Please use one of ${Object.keys(table).join(', ')}.`);
}

const not =
  (test: Test): Test =>
  (testCase, view) =>
    !test(testCase, view);

function comparison(path: string, operator: string, wanted: string): Test {
  const field = fieldNamed(path);
  if (operator === '>') {
    const limit = /^\d/.test(wanted) ? () => wanted : fieldNamed(wanted);
    return (testCase, view) => Number(field(testCase, view)) > Number(limit(testCase, view) ?? 0);
  }
  const pattern = new RegExp(operator === '~' ? wanted : `^(?:${wanted.replaceAll('.', '\\.').replaceAll('*', '.*')})$`, 's');
  return (testCase, view) => {
    const value = field(testCase, view);
    return value !== undefined && pattern.test(String(value));
  };
}

function testOf(word: string): Test {
  const [, path, negation, operator = '', wanted = ''] = /^([\w./]+)(!?)([=~>:])(.+)$/.exec(word) ?? [];
  if (path === undefined) {
    const codes = word.split('|');
    return (testCase) => failedWith(testCase, ...codes);
  }
  if (operator !== ':') return negation === '' ? comparison(path, operator, wanted) : not(comparison(path, operator, wanted));
  const traits = wanted.split('|').map((name) => named(TRAITS, name));
  const hasOne: Test = (testCase, view) => traits.some((trait) => trait(testCase, view));
  return named({ is: hasOne, not: not(hasOne) }, path);
}

/** A phrase selects test cases: all of its words must hold. docs/internals/finding-pages.md has the words. */
export const readPhrase = memoize((phrase: string) => {
  const [, scope, words = ''] = /^(?:in:(\S+))?(.*)$/s.exec(phrase) ?? [];
  const tests = (words.match(/\S+/g) ?? []).map(testOf);
  const test: Test = (testCase, view) => tests.every((one) => one(testCase, view));
  return { scope: scope === undefined ? undefined : named(SCOPES, scope), test };
});

export const listOf = (phrases: Phrases = []): readonly string[] => (typeof phrases === 'string' ? [phrases] : phrases);

/** Test cases that any of the phrases selects. @param usual the scope of a phrase that names none */
export function select(match: Match, phrases: Phrases | undefined, usual: 'failures' | 'component'): readonly JudgedCase[] {
  const cases = listOf(phrases).flatMap((phrase) => {
    const { scope = named(SCOPES, usual), test } = readPhrase(phrase);
    return scope(match, (testCase) => test(testCase, match.view));
  });
  return [...new Set(cases)];
}

/** Whether each phrase of `if` selects something, and none of `unless`. */
export const holds = (match: Match, guard: Guard, usual: 'failures' | 'component'): boolean =>
  listOf(guard.if).every((phrase) => select(match, phrase, usual).length > 0) && select(match, guard.unless, usual).length === 0;
