import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { labSpecForOptions, startLab } from '../../packages/lab/src/api/start-lab.js';
import { findFault } from '../../packages/lab/src/faults/find-fault.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { provider, rotation, TEAMS, type Team, teamLabOptions } from '../support/team-labs.js';
import { chatAs } from './client.js';

const folder = mkdtempSync(join(tmpdir(), 'own-files-'));
afterAll(() => rmSync(folder, { recursive: true }));

const optionsOf = (team: Team) => teamLabOptions(team, mkdtempSync(join(folder, 'team-')));

describe("in a lab of a team's files, an application", () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ ...(await optionsOf({ ...TEAMS.shop, nodes: 2 })), engine: 'native' });
  });
  afterAll(() => lab.stop());

  const chat = (node: string, model: string, prompt?: string) => chatAs(lab, lab.node(node).url, 'backend', model, prompt);
  const responder = async (node: string, model: string) => /hello from (\S+)/.exec((await chat(node, model)).text)?.[1];

  it('misses the rotation that it calls on the node with node-lacks-rotation', async () => {
    await using _fault = await lab.inject('node-lacks-rotation', { on: 'web2' });
    expect(await chat('web1', 'rotation/support')).toMatchObject({ status: 200 });
    expect(await chat('web2', 'rotation/support')).toMatchObject({ status: 400, text: expect.stringContaining("'support' not found") });
  });

  it('gets only one of two members that took turns with node-other-weights', async () => {
    await using _fault = await lab.inject('node-other-weights', { on: 'web2' });
    const twoTurns = async (node: string) => [await responder(node, 'rotation/general'), await responder(node, 'rotation/general')];
    expect(await twoTurns('web1')).toEqual(['main_eu', 'spare']);
    expect(await twoTurns('web2')).toEqual(['spare', 'spare']);
  });

  it('reaches another server with node-other-upstream, although the next provider shares the first', async () => {
    await using _fault = await lab.inject('node-other-upstream', { on: 'web2' });
    expect(await responder('web1', 'rotation/support')).toBe('main_eu');
    expect(await responder('web2', 'rotation/support')).toBe('spare');
  });

  it("gets another client's response with node-mixes-answers, although no provider has the type ollama", async () => {
    await using _fault = await lab.inject('node-mixes-answers', { on: 'web2' });
    let round = 0;
    async function hasForeignResponse(): Promise<boolean> {
      round += 1;
      const words = ['a', 'b', 'c', 'd'].map((letter) => `word-${letter}${round}`);
      const replies = await Promise.all(words.map((word) => chat('web2', 'rotation/support', `repeat after me: ${word}`)));
      return replies.some(({ text }, index) => words.some((word) => word !== words[index] && text.includes(word)));
    }
    await expect.poll(hasForeignResponse).toBe(true);
  });
});

describe("a team's files", () => {
  const withFiles = (files: Team['files']): Team => ({ ...TEAMS.shop, files: { ...TEAMS.shop.files, ...files } });
  const withSettings = (settings: object): Team => withFiles({ aisbf: { ...TEAMS.shop.files.aisbf, ...settings } });
  const onlyProvider = (fields: object): Team => ({ nodes: 2, files: { providers: { providers: provider('main', fields) } } });
  const find = async (request: string, team: Team) => findFault(request, labSpecForOptions(await optionsOf(team)));

  it.each([
    ['provider-down:legacy', TEAMS.shop, /it would change nothing: AISBF \S+ fails every chat over legacy, because its type is openai/],
    ['node-errors', onlyProvider({ type: 'openai' }), /it needs a chat that succeeds, and AISBF \S+ fails every chat over main/],
    ['node-errors', onlyProvider({ api_key: '' }), /main has no usable key/],
    ['node-errors', onlyProvider({ endpoint: 'main.invalid/v1' }), /the endpoint of main is wrong/],
    ['node-errors', onlyProvider({ endpoint: 'https://main.invalid/v1/chat/completions' }), /the endpoint of main is wrong/],
    ['provider-down-covered:main_small', TEAMS.shop, /the rotation support has no working member on another server than main_small/],
    ['node-other-weights', withFiles({ rotations: { rotations: rotation('support', { main_eu: 2, legacy: 1 }) } }), /no rotation/],
    ['node-memory-cache', TEAMS.open, /aisbf-2 caches no responses in Redis/],
    ['node-on-sqlite', withSettings({ database: { type: 'sqlite' } }), /web3 does not use MySQL/],
    ['cache-left-at-sqlite', withSettings({ cache: { type: 'sqlite' } }), /web1 keeps no provider state in Redis/],
    ['default-response-prefix', withSettings({ response_cache: { enabled: true, backend: 'redis' } }), /aisbf:response: already/],
    ['node-lacks-global-token', withSettings({ auth: { enabled: true, tokens: [] } }), /web3 accepts no global token/],
  ])('refuse %s with the reason', async (request, team, reason) => {
    await expect(find(request, team)).rejects.toThrow(reason);
  });

  it('take provider-down-covered for a provider that only one of its rotations covers', async () => {
    expect(await find('provider-down-covered:main_eu', TEAMS.shop)).toMatchObject({ target: 'main_eu' });
    const rotations = {
      ...rotation('general', { main_eu: 2, spare: 1 }),
      ...rotation('eu', { main_eu: 1 }),
      ...rotation('us', { spare: 1 }),
    };
    expect(await find('provider-down-covered', withFiles({ rotations: { rotations } }))).toMatchObject({ target: 'main_eu' });
  });

  it.each([
    ['provider-down', 'main_eu'],
    ['provider-down-covered', 'spare'],
    ['node-old-provider-key', 'web3/main_eu'],
    ['token-inactive', 'maria'],
    ['route-missing', 'assistant'],
  ])('give %s the default target %s', async (request, target) => {
    expect(await find(request, TEAMS.shop)).toMatchObject({ target });
  });
});
