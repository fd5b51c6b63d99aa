import { expect, it } from 'vitest';
import { isInferencePath, isInferenceRequest } from './inference-paths.js';

it.each([
  '/api/v1/chat/completions',
  '/api/v1/images/generations?size=1',
  '/api/u/{{username}}/moderations',
  '/api/u/providers/audio/speech',
  '/api/rotations/chat/completions',
  '/api/alpha',
  '/api/audio/speech',
  '/v1/pipelines/custom/7/run',
  '//api//v1/%6doderations/',
  '/dashboard/../api%2Fv1/moderations',
  '/dashboard/api/studio/audio/speech',
])('a POST to %s reaches a provider', (path) => expect(isInferencePath(path)).toBe(true));

it.each(['/mcp', '/dashboard/api/rotation?next=/completions', '/api/admin/tiers', '/api/subscriptions', '/api/u/a/pipelines/custom'])(
  'a POST to %s reaches none',
  (path) => expect(isInferencePath(path)).toBe(false),
);

it('an MCP call reaches a provider only if its tool is a chat', () => {
  expect(isInferenceRequest('POST', '/mcp/tools/call', '{"name": "chat_completion"}')).toBe(true);
  expect(isInferenceRequest('POST', '/mcp/tools/call', '{"name": "list_models"}')).toBe(false);
  expect(isInferenceRequest('GET', '/api/v1/models')).toBe(false);
});
