import { expect, test } from 'vitest';
import type { InitAnswers } from './answers.js';
import { clusterText } from './cluster-text.js';
import { previousAnswers } from './previous-answers.js';

test('restores the answers from a partial file, without routes and discovered values', () => {
  const answers: InitAnswers = {
    name: 'shop: "the" one',
    nodes: [{ id: 'north', url: 'http://a' }],
    entry: { url: 'https://ai.example' },
    globalToken: 'OPS',
    user: { username: "o'brien", token: 'USER_TOKEN' },
    mysql: 'MYSQL',
    redis: { url: 'REDIS', cachePrefix: 'aisbf:prod:' },
    routes: [],
  };
  const seen = { ...answers, entry: { url: 'https://ai.example', upstreamHeader: 'x-up' }, routes: ['p/m'] };
  expect(previousAnswers(clusterText(seen, 's'))).toEqual(answers);
});

test('ignores a partial file that is no longer valid', () => {
  expect(previousAnswers('nodes: [')).toBeUndefined();
  expect(previousAnswers('nodes: []')).toBeUndefined();
});
