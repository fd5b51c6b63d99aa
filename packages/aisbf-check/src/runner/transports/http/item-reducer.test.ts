import { expect, test } from 'vitest';
import { isNestedTooDeeply, MAX_JSON_LEVELS, parseJson } from '../../../model/json-text.js';
import { ItemReducer } from './item-reducer.js';

const FIELDS = new Set(['id', 'name']);

function reduced(text: string, pieceBytes: number): string {
  const reducer = new ItemReducer(FIELDS);
  const bytes = Buffer.from(text);
  for (let at = 0; at < bytes.length; at += pieceBytes) reducer.add(bytes.subarray(at, at + pieceBytes));
  return reducer.text;
}

const LISTING = {
  object: 'list',
  data: [
    { id: 'a"}]', description: 'ends in a backslash \\', price: { input: [1, { id: 'inner' }] } },
    { description: 'Zürich 東京 \\" ] } {', id: 'ü', name: { kept: ['as', 'it', 'is'] } },
  ],
  names: ['text', 'stays'],
  rotations: { chat: { models: [{ name: 'm', secret: 'x' }], other: 1 } },
};
const WANTED = {
  object: 'list',
  data: [{ id: 'a"}]' }, { id: 'ü', name: { kept: ['as', 'it', 'is'] } }],
  names: ['text', 'stays'],
  rotations: { chat: { models: [{ name: 'm' }], other: 1 } },
};

test.each([undefined, 2])('only the wanted fields of items are kept, wherever the text is split (indentation %s)', (indentation) => {
  const text = JSON.stringify(LISTING, null, indentation);
  for (let bytes = 1; bytes < Buffer.byteLength(text) + 1; bytes++) expect(JSON.parse(reduced(text, bytes)), `${bytes}`).toEqual(WANTED);
});

test('invalid JSON stays invalid', () => {
  for (const text of ['{"data":[{"id":1,}]}', '{"data":[{"id":1}', '{"data":[{"id":"1}]}'])
    expect(() => JSON.parse(reduced(text, 5))).toThrow();
});

test('a text that is nested too deeply is read no further', () => {
  const levels = 100_000;
  const text = reduced(`{"data":${'['.repeat(levels)}${']'.repeat(levels)}}`, 1000);
  expect(text.length).toBeLessThan(MAX_JSON_LEVELS + 20);
  expect(isNestedTooDeeply(`${text}${' '.repeat(2 * MAX_JSON_LEVELS)}`)).toBe(true);
});

test('JSON from outside may have the stated number of levels, and brackets in its texts', () => {
  const nested = (levels: number): string => `${'['.repeat(levels)}${']'.repeat(levels)}`;
  expect(parseJson(nested(MAX_JSON_LEVELS))).toHaveLength(1);
  expect(() => parseJson(nested(MAX_JSON_LEVELS + 1))).toThrow('nested deeper than 500 levels');
  const text = `${'['.repeat(2000)}\\"`;
  expect(parseJson(JSON.stringify([text, text]))).toEqual([text, text]);
});
