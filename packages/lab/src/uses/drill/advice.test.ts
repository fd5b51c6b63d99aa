import { expect, test } from 'vitest';
import { labSpec } from '../../topology/lab-spec.js';
import type { LabSpec, SpecProvider } from '../../topology/spec.js';
import { adviceFor, unknownNameSentences } from './advice.js';
import { membersOf, turnsOf, upstreamsOf } from './reach.js';
import { specOfRoute } from './route-specs.js';

const provider = (id: string, host: string): SpecProvider => ({ id, host, type: 'kilo', endpoint: `http://${host}/v1`, model: 'm' });
const rotation = (id: string, ...members: (readonly [string, string])[]) => ({
  id,
  members: members.map(([name, model]) => ({ provider: name, model, weight: 1 })),
});
const autoselect = (id: string, fallback: string, ...choices: string[]) => ({ id, selectionModel: 'b/m', fallback, choices });
const lab: LabSpec = {
  ...labSpec({ nodes: 1 }),
  providers: [provider('a', 'one'), provider('twin', 'one'), provider('b', 'two'), provider('cloud-us', 'three')],
  rotations: [
    rotation('alone', ['a', 'm']),
    rotation('spare', ['b', 'm']),
    rotation('twins', ['a', 'm'], ['twin', 'm']),
    rotation('loop', ['rotation', 'loop'], ['rotation', 'twins'], ['b', 'm']),
    rotation('misspelt', ['a', 'm'], ['cloud_us', 'm']),
    rotation('nested', ['a', 'm'], ['rotation', 'spar']),
  ],
  autoselects: [
    autoselect('fallback', 'spare', 'alone'),
    autoselect('direct', 'spare', 'alone', 'b/m'),
    autoselect('same', 'alone', 'alone', 'twins'),
    autoselect('sound', 'alone', 'alone', 'spare'),
    autoselect('wrong-choice', 'alone', 'alone', 'Spare'),
    { ...autoselect('wrong-selector', 'twin s', 'alone', 'spare'), selectionModel: 'cloudus/m' },
    { ...autoselect('internal', '', 'alone'), selectionModel: 'internal' },
  ],
};
const specOf = (model: string) => specOfRoute({ id: 'r', model, identities: ['ops'], expect: { status: 200 } }, lab);
const advice = (model: string) =>
  adviceFor(lab, specOf(model), { name: '', kind: 'provider', target: 'a', fault: '' }, { status: 'fail', failure: 'error', reason: '' });
const unknownNames = (model: string) => unknownNameSentences(lab, ['aisbf-1'], [specOf(model)]);

test.each([
  ['a/m', 'calls the provider directly'],
  ['rotation:alone', 'has no other provider'],
  ['rotation:twins', 'a and twin share one endpoint'],
  ['rotation:misspelt', 'names the provider "cloud_us", which providers.json does not have. Did you mean cloud-us?'],
  ['rotation:nested', 'names the rotation "spar", which rotations.json does not have. Did you mean spare?'],
  ['autoselect:fallback', 'spare is only named as "fallback"'],
  ['autoselect:direct', 'b/m is not a rotation'],
  ['autoselect:same', 'All choices of the autoselect use that endpoint'],
  ['autoselect:wrong-choice', 'Did you mean spare?'],
])('%s: %s', (model, cause) => expect(advice(model)).toContain(cause));

test('gives no advice where the files show no cause', () => expect(advice('autoselect:sound')).toBeUndefined());

test('reports unknown names that fail no chat', () => {
  expect(unknownNames('autoselect:wrong-selector')).toEqual([
    expect.stringContaining('Did you mean cloud-us?'),
    expect.stringContaining('Did you mean twins?'),
  ]);
  expect(['autoselect:sound', 'autoselect:direct', 'autoselect:internal', 'rotation:loop'].flatMap(unknownNames)).toEqual([]);
});

test('follows nested rotations, also in a circle', () => {
  const members = membersOf(lab, 'aisbf-1', specOf('rotation:loop'));
  expect(upstreamsOf(members)).toEqual(['a', 'b']);
  expect(turnsOf(members)).toBe(6);
});
