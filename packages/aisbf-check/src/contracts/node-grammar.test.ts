import { describe, expect, it } from 'vitest';
import { jsonView, recordings, viewOf } from '../../testing/contracts/recordings.js';
import { isMadeByGateway } from './node-grammar.js';

const text = (status: number, contentType: string, body: string) => ({ status, contentType, body });

describe('the author of a response', () => {
  const topics = [
    'auth',
    'auth-off',
    'chat-all-fail',
    'chat-failures',
    'chat-streams',
    'chat-upstream-429',
    'chat-users',
    'chat-validation',
    'listings',
  ];
  const recorded = topics.flatMap((topic) =>
    recordings(topic)
      .filter(({ request }) => request.method !== 'HEAD')
      .map((one) => [`${topic}/${one.id}`, one] as const),
  );

  it.each(recorded)('is a node: %s', (_, one) => {
    expect(isMadeByGateway(viewOf(one))).toBe(false);
  });

  it.each([
    ['nginx', text(502, 'text/html', '<html><head><title>502 Bad Gateway</title></head></html>')],
    ['nginx, too many', text(429, 'text/html', '<html><head><title>429 Too Many Requests</title></head></html>')],
    ['Traefik', text(502, 'text/plain; charset=utf-8', 'Bad Gateway')],
    ['Envoy, too many', text(429, 'text/plain', 'local_rate_limited')],
    ['Caddy', text(502, '', '')],
    ['Kong', jsonView(429, { message: 'API rate limit exceeded' })],
    ['an edge with words near to those of a node', jsonView(429, { error: 'Rate limit exceeded' })],
    ['AWS', jsonView(504, { message: 'Endpoint request timed out' })],
    ['a login page in place of an answer', text(200, 'text/html', '<html>Please log in</html>')],
  ])('is a gateway: %s', (_, view) => {
    expect(isMadeByGateway(view)).toBe(true);
  });

  it('is a node if the Server header says so', () => {
    expect(isMadeByGateway(text(503, 'text/plain', 'Service Unavailable'), 'uvicorn')).toBe(false);
    expect(isMadeByGateway(text(503, 'text/plain', 'Service Unavailable'), 'nginx')).toBe(true);
  });
});
