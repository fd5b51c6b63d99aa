import { describe, expect, it } from 'vitest';
import { jsonView } from '../../testing/contracts/recordings.js';
import { classifyLoginResponse, classifySaveResponse, classifySessionResponse, hasReloadedConfig } from './dashboard.js';

/* These responses come from release 0.99.87, which builds its redirects from its own socket address. */
const NODE = 'http://127.0.0.1:43403';
const moved = (location: string) => [{ status: 303, contentType: '', body: '' }, location] as const;
const stats = { enabled: true, hits: 0, misses: 0, hit_rate: 0, total_requests: 0, backend: 'redis' };

describe('a login', () => {
  it.each([
    ['went well', `${NODE}/dashboard`, 'logged-in'],
    ['went well with the password that all have at first', `${NODE}/dashboard/settings?warning=default_password`, 'logged-in'],
    ['went well, told without an origin', '/dashboard', 'logged-in'],
    ['was refused', `${NODE}/dashboard/login?error=Invalid%20username%20or%20password`, 'refused'],
    ['went elsewhere', 'https://sso.example/', 'unknown'],
  ] as const)('%s', (_, location, meaning) => {
    expect(classifyLoginResponse(...moved(location))).toBe(meaning);
  });

  it('is inconclusive with another status, or without a Location header', () => {
    expect(classifyLoginResponse({ status: 200 }, `${NODE}/dashboard`)).toBe('unknown');
    expect(classifyLoginResponse({ status: 303 }, undefined)).toBe('unknown');
  });
});

describe('a session', () => {
  it('is accepted if the statistics are returned', () => {
    expect(classifySessionResponse(jsonView(200, stats), undefined)).toBe('honoured');
  });

  it('is rejected if the response redirects to the login', () => {
    expect(classifySessionResponse(...moved(`${NODE}/dashboard/login`))).toBe('refused');
  });

  it.each([
    ['a page', { status: 200, contentType: 'text/html', body: '<html>' }],
    ['something else', jsonView(200, { enabled: true })],
    ['an error', jsonView(500, stats)],
  ] as const)('is not told by %s', (_, view) => {
    expect(classifySessionResponse(view, undefined)).toBe('unknown');
  });
});

const json = (status: number, body: unknown) => ({ status, contentType: 'application/json', body: JSON.stringify(body), json: body });

describe('the responses to a save and to a reload', () => {
  it.each([
    [json(200, { success: true }), 'done'],
    [json(200, { success: false, error: 'no' }), 'refused'],
    [json(401, { success: false, error: 'Not authenticated' }), 'refused'],
    [json(500, { success: true }), 'refused'],
    [json(200, { ok: true }), 'unknown'],
    [{ status: 200, contentType: 'text/html', body: '<html>' }, 'unknown'],
  ] as const)('%j means %s', (response, meaning) => {
    expect(classifySaveResponse(response)).toBe(meaning);
  });

  it.each([
    [json(200, { message: 'Configuration reloaded successfully.', handlers_cleared: 2 }), true],
    [json(500, { error: 'Failed to reload configuration: get_user_handler() missing 2 required positional arguments' }), true],
    [json(500, { error: 'database is locked' }), false],
    [json(401, { error: 'Not authenticated' }), false],
    [{ status: 500, contentType: 'text/plain', body: 'Internal Server Error' }, false],
  ])('%j shows a reload: %s', (response, forgot) => {
    expect(hasReloadedConfig(response)).toBe(forgot);
  });
});
