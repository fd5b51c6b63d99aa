import { mapValues } from 'es-toolkit';
import { expect, test } from 'vitest';
import { providerJson } from '../files/build-setup.js';
import { labSpec } from '../spec/lab-spec.js';
import type { LabSpec, SpecProvider } from '../spec/spec.js';
import { adviceFor } from './advice.js';
import { specOfRoute } from './drill-specs.js';
import { membersOf, turnsOf, upstreamsOf } from './reach.js';

const provider = (id: string, host: string): SpecProvider => ({ id, host, type: 'kilo', endpoint: `http://${host}/v1`, model: 'm' });
const providers = { a: provider('a', 'one'), twin: provider('twin', 'one'), b: provider('b', 'two') };
const rotation = (...members: (readonly [string, string])[]) => ({
  model_name: '',
  providers: members.map(([provider_id, name]) => ({ provider_id, models: [{ name, weight: 1 }] })),
});
const autoselect = (fallback: string, ...choices: string[]) => ({
  model_name: '',
  description: '',
  selection_model: 'b/m',
  fallback,
  available_models: choices.map((model_id) => ({ model_id, description: '', priority: 0 })),
});
const shared = {
  providers: mapValues(providers, providerJson),
  rotations: {
    alone: rotation(['a', 'm']),
    spare: rotation(['b', 'm']),
    twins: rotation(['a', 'm'], ['twin', 'm']),
    loop: rotation(['rotation', 'loop'], ['rotation', 'twins'], ['b', 'retired']),
  },
  autoselects: {
    fallback: autoselect('spare', 'alone'),
    direct: autoselect('spare', 'alone', 'b/m'),
    same: autoselect('alone', 'alone', 'twins'),
    sound: autoselect('alone', 'alone', 'spare'),
  },
};
const lab: LabSpec = { ...labSpec({ nodes: 1 }), providers: Object.values(providers), config: { shared, byNode: {}, notes: [] } };
const specOf = (model: string) => specOfRoute({ id: 'r', model, identities: ['ops'], expect: { status: 200 } }, lab);
const advice = (model: string) =>
  adviceFor(lab, specOf(model), { name: '', kind: 'provider', target: 'a', fault: '' }, { status: 'fail', failure: 'error', reason: '' });

test.each([
  ['a/m', 'calls the provider directly'],
  ['rotation:alone', 'a is its only provider'],
  ['rotation:twins', 'a and twin share one endpoint'],
  ['autoselect:fallback', 'only under "fallback"'],
  ['autoselect:direct', 'b/m is no rotation'],
  ['autoselect:same', 'all its choices use that endpoint'],
])('%s: %s', (model, cause) => expect(advice(model)).toContain(cause));

test('gives no advice where the files show no cause', () => expect(advice('autoselect:sound')).toBeUndefined());

test('follows nested rotations, also in a circle', () => {
  const members = membersOf(lab, 'aisbf-1', specOf('rotation:loop'));
  expect(upstreamsOf(members)).toEqual(['a', 'b']);
  expect(turnsOf(members)).toBe(6);
  expect(members.filter(({ isUnlisted }) => isUnlisted)).toMatchObject([{ model: 'retired' }]);
});
