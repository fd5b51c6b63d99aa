import { expect, test } from 'vitest';
import { createQuoteRemover, wordsIn } from './quote-remover.js';

const remove = createQuoteRemover(
  ['I am Jürgen Mustermann.\nMy order is one of the 500 in Köln', 'No.', '我叫王小明', 'Call 0171 234 567'],
  new Set(wordsIn('I am my order is one of the in no call')),
  ['order'],
);

test.each([
  ['got "I am Jürgen Muster…', 'got "[text removed]…'],
  [String.raw`{'input': 'J\\u00fcrgen Mustermann.\\nMy order'}`, "{'input': '[text removed]'}"],
  ['the name MUSTERMANN is blocked', 'the name [text removed] is blocked'],
  ['rejected my order is one of the', 'rejected [text removed]'],
  ['got text: "No."', 'got text: "[text removed]."'],
  [String.raw`blocked \u738b\u5c0f\u660e and 王小明`, 'blocked [text removed] and [text removed]'],
  ['found 0171-234-567', 'found [text removed]'],
])('removes the quote from %s', (message, expected) => {
  expect(remove(message)).toBe(expected);
});

test.each(['one of the nodes returns 500', 'no response', 'Spec "order" fails'])('keeps %s', (message) => {
  expect(remove(message)).toBe(message);
});
