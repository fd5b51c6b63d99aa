import { describe, expect, test } from 'vitest';
import { labSpec } from '../../../topology/lab-spec.js';
import type { LabSpec } from '../../../topology/spec.js';
import { missedMembers, type RoutedChat } from './member-turns.js';

type Weights = Readonly<Record<string, number>>;

const memberOf = (name: string) => ({ provider: name.split('/')[0] ?? '', model: name.split('/')[1] ?? '' });
const rotationsOf = (rotations: Readonly<Record<string, Weights>>): LabSpec['rotations'] =>
  Object.entries(rotations).map(([id, weights]) => ({
    id,
    members: Object.entries(weights).map(([name, weight]) => ({ ...memberOf(name), weight })),
  }));
const provider = (id: string, host = id) => ({ id, type: 'kilo', host, endpoint: `http://${host}/v1`, model: 'm' }) as const;

const filesWith = (rotations: Readonly<Record<string, Weights>>): LabSpec => ({
  ...labSpec({ nodes: 2 }),
  providers: [provider('a'), provider('b'), provider('c'), provider('twin', 'a')],
  rotations: rotationsOf(rotations),
  autoselects: [{ id: 'auto', selectionModel: 'a/m', choices: ['shop', 'other'] }],
});

const chat = (prompt = 'Where is it?', route: RoutedChat['route'] = { kind: 'rotation', id: 'shop' }) => ({
  route,
  prompt,
  identities: [],
});
const call = (member: string, { node = 'aisbf-1', model = 'rotation/shop', content = 'Where is it?' } = {}) => ({
  ...memberOf(member),
  node,
  sent: { model, messages: [{ role: 'user', content }] },
});

function missed(files: LabSpec, calls: readonly ReturnType<typeof call>[], runs: Partial<Parameters<typeof missedMembers>[1]> = {}) {
  const members = missedMembers(files, { chats: [chat()], calls, count: 1, usesBalancer: false, ...runs });
  return members.map(({ provider, model, mayGetTurn }) => `${provider}/${model}${mayGetTurn ? '' : ' is skipped'}`);
}

describe('the members that still need a turn', () => {
  test.each<[string, Record<string, Weights>, string[], string[]]>([
    ['one preferred member', { shop: { 'a/m': 9, 'b/m': 1, 'c/m': 1 } }, ['a/m'], []],
    ['equal members', { shop: { 'a/m': 9, 'a/n': 9, 'b/m': 9, 'c/m': 1 } }, ['a/m'], ['a/n', 'b/m']],
    ['equal members that all had the chat', { shop: { 'a/m': 9, 'b/m': 9 } }, ['a/m', 'b/m'], []],
    ['an inner rotation', { shop: { 'a/m': 1, 'rotation/other': 1 }, other: { 'b/m': 5, 'c/m': 5, 'c/n': 1 } }, ['a/m'], ['b/m', 'c/m']],
    ['an inner rotation that is a spare', { shop: { 'a/m': 2, 'rotation/other': 1 }, other: { 'b/m': 5 } }, ['a/m'], []],
    ['rotations that contain each other', { shop: { 'a/m': 1, 'rotation/other': 1 }, other: { 'rotation/shop': 1 } }, ['a/m'], []],
    ['two providers with one host and model', { shop: { 'a/m': 1, 'twin/m': 1 } }, ['a/m'], []],
    ['a chat that reached no provider', { shop: { 'a/m': 1, 'b/m': 1 } }, [], []],
  ])('with %s', (_case, rotations, received, expected) => {
    const calls = received.map((member) => call(member));
    expect(missed(filesWith(rotations), calls)).toEqual(expected);
  });

  const pair = filesWith({ shop: { 'a/m': 1, 'b/m': 1 }, other: { 'c/m': 1, 'c/n': 1 } });

  test('include one that got only a direct chat', () => {
    expect(missed(pair, [call('a/m'), call('b/m', { model: 'b/m' })])).toEqual(['b/m']);
  });

  test('are those of the rotation that an autoselect took', () => {
    const chats = [chat(undefined, { kind: 'autoselect', id: 'auto' })];
    expect(missed(pair, [call('c/m', { model: 'autoselect/auto' })], { chats })).toEqual(['c/n']);
  });

  test('are counted for each chat of a spec', () => {
    const chats = [chat(), chat('Where is it? And when?')];
    expect(missed(pair, [call('a/m'), call('b/m', { content: 'Where is it? And when?' })], { chats })).toEqual(['b/m', 'a/m']);
  });

  test('are counted for each node that has files of its own', () => {
    const calls = [call('a/m'), call('b/m'), call('a/m', { node: 'aisbf-2' })];
    const drifted = { ...pair, nodeRoutes: [{ node: 'aisbf-2', rotations: pair.rotations }] };
    expect(missed(pair, calls)).toEqual([]);
    expect(missed(drifted, calls)).toEqual(['b/m']);
    expect(missed(drifted, calls.slice(0, 2))).toEqual([]);
    expect(missed(drifted, calls.slice(0, 2), { usesBalancer: true })).toEqual(['a/m', 'b/m']);
  });
});

test('a member that the nodes skip is given up once the members below it have had their turns', () => {
  const files = filesWith({ shop: { 'misspelt/m': 9, 'a/m': 1, 'b/m': 1 } });
  expect(missed(files, [call('a/m')])).toEqual(['misspelt/m']);
  expect(missed(files, [call('a/m'), call('a/m', { node: 'aisbf-2' })], { count: 2 })).toEqual(['misspelt/m']);
  expect(missed(files, [call('a/m'), call('b/m')], { count: 2 })).toEqual(['misspelt/m is skipped']);
  expect(missed(files, [call('a/m')], { count: 4 })).toEqual(['misspelt/m is skipped']);
});
