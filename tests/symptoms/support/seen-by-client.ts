import { randomUUID } from 'node:crypto';
import { request } from 'undici';
import { expect } from 'vitest';
import type { LabAssertions } from '../../../packages/lab/src/scenarios/index.js';
import { chat, tokenIn } from './bare-client.js';

const everyOtherRequestFails: LabAssertions = async (lab, fault) => {
  const client = { url: lab.balancer.url, token: tokenIn(lab, 'AISBF_TOKEN_OPS') };
  const statuses: number[] = [];
  for (let turn = 0; turn < 6; turn += 1) statuses.push((await chat(client, '/api/v1', 'alpha/chat-model', `turn ${turn}`)).status);
  const halves = [0, 1].map((half) => [...new Set(statuses.filter((_, turn) => turn % 2 === half))]);
  const errorStatus = lab.nodeKind === 'real' ? 503 : 500;
  expect(halves.toSorted()).toEqual([[200], [fault === undefined ? 200 : errorStatus]]);
};

const changeNotVisible: LabAssertions = async (lab, fault) => {
  const { schema } = lab.spec.environments.production;
  const token = randomUUID();
  // The dashboard writes this row when alice creates a token.
  await lab.mysql.root(
    `INSERT INTO ${schema}.user_api_tokens (user_id, token, scope) SELECT id, '${token}', 'both' FROM ${schema}.users WHERE username = 'alice'`,
  );
  const responses = await Promise.all(
    lab.nodes.map(({ url }) => chat({ url, token }, '/api/u/alice', 'user-provider/alice-home', 'is it there?')),
  );
  expect(responses.map(({ status }) => status)).toEqual(fault === undefined ? [200, 200, 200] : [200, 403, 200]);
};

const cacheAcrossEnvironments: LabAssertions = async (lab, fault) => {
  const staging = { url: lab.staging.url, token: tokenIn(lab, 'AISBF_TOKEN_STAGING_OPS') };
  const production = { url: lab.balancer.url, token: tokenIn(lab, 'AISBF_TOKEN_OPS') };
  const first = await chat(staging, '/api/v1', 'alpha/chat-model', 'the same prompt');
  const second = await chat(production, '/api/v1', 'alpha/chat-model', 'the same prompt');
  expect([first.said, second.said]).toEqual(fault === undefined ? ['staging', 'alpha'] : ['staging', 'staging']);
};

const tokenWorksHereNotThere: LabAssertions = async (lab, fault) => {
  const client = { url: lab.balancer.url, token: tokenIn(lab, 'AISBF_TOKEN_ALICE') };
  const listing = await request(`${client.url}/api/models`, { headers: { authorization: `Bearer ${client.token}` } });
  await listing.body.dump();
  const { status } = await chat(client, '/api/u/alice', 'user-provider/alice-home', 'hello');
  expect([listing.statusCode, status]).toEqual(fault === undefined ? [200, 200] : [200, 403]);
};

/** Each symptom as an application sees it, without aisbf-check. The keys are the names of the scenario files. */
export const SEEN_BY_CLIENT: Readonly<Record<string, LabAssertions>> = {
  'every-other-request-fails': everyOtherRequestFails,
  'dashboard-change-not-visible': changeNotVisible,
  'cache-across-environments': cacheAcrossEnvironments,
  'token-works-here-not-there': tokenWorksHereNotThere,
};
