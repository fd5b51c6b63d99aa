import { expect, test } from 'vitest';
import { toNodeConfig } from '../node/config.js';
import { defaultFiles } from './default-files.js';

const configOf = (more: readonly string[]) => toNodeConfig(defaultFiles(more), { home: '/', sessionSecret: '' });

test('groups models by provider, without duplicates', () => {
  const { providers } = configOf(['openai/gpt-5', 'openai/org/small', 'alpha/chat-model', 'alpha/other']);
  const models = [...providers].map(([id, { models: list }]) => [id, list?.map(({ name }) => name)]);
  expect(models).toEqual([
    ['alpha', ['chat-model', 'other']],
    ['beta', ['chat-model']],
    ['openai', ['gpt-5', 'org/small']],
  ]);
});

test('rotations and autoselects lead to providers that exist', () => {
  const { providers, rotations, autoselects } = configOf(['rotation/support', 'autoselect/coding']);
  expect([...rotations.keys()]).toEqual(['chat', 'support']);
  expect([...autoselects.keys()]).toEqual(['auto', 'coding']);
  for (const { providers: members } of rotations.values()) {
    for (const { provider_id, models } of members) {
      expect(models).toMatchObject([{ name: providers.get(String(provider_id))?.models?.[0]?.name }]);
    }
  }
  for (const { available_models } of autoselects.values()) {
    expect(available_models.map(({ model_id }) => rotations.has(model_id))).toEqual([true]);
  }
});
