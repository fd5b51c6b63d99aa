import { expect, test } from 'vitest';
import { type Edit, http, instead } from '../../../testing/stored/edits.js';
import { down, nodesAt, runOf, type Situation } from '../../../testing/stored/incidents.js';
import { allChecks } from '../../checks/registry.js';
import { proxyVariablesCoveringNodes } from '../../cluster-file/ignored-proxy.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { assessOnItsDay } from '../../run/assess.js';

const PROXY = { HTTP_PROXY: 'http://me:password-canary@proxy:3128' };
const ALL_DOWN = [1, 2, 3].map(down);
const NO_TLS: Edit = instead(http(), { kind: 'unanswered', class: 'tls', message: 'WRONG_VERSION_NUMBER' });
const DECLARED: Situation = { proxy: { by: 'file', source: 'url', http: { url: 'http://other:3128' }, noProxy: ['.corp'] } };

test.for<[string, Record<string, string>, Situation, boolean]>([
  ['no node responds', PROXY, {}, true],
  ['no node responds to the specs', PROXY, { checks: ['specs'] }, true],
  ['the only node does not respond', PROXY, { nodes: nodesAt('a.corp') }, true],
  ['NO_PROXY names other hosts', { ...PROXY, NO_PROXY: 'localhost' }, {}, true],
  ['no variable is set', {}, {}, false],
  ['the variable is for https only', { HTTPS_PROXY: PROXY.HTTP_PROXY }, {}, false],
  ['the nodes are under NO_PROXY', { ...PROXY, NO_PROXY: '.corp' }, {}, false],
  ['one silent node is under NO_PROXY', { ...PROXY, no_proxy: 'b.corp' }, {}, false],
  ['the nodes are on loopback', PROXY, { nodes: nodesAt('127.0.0.1', '127.0.0.2') }, false],
  ['the cluster file declares a proxy', PROXY, DECLARED, false],
  ['other nodes respond', PROXY, { edits: [down(3)] }, false],
  ['the handshake fails', PROXY, { edits: [NO_TLS] }, false],
])('%s', ([, env, situation, namesProxy]) => {
  const { record } = runOf({ nodes: nodesAt('a.corp', 'b.corp', 'c.corp'), checks: ['node-health'], edits: ALL_DOWN, ...situation }).view;
  const started = {
    ...record.started,
    ...omitUndefined({ ignoredProxyVariables: proxyVariablesCoveringNodes(record.started.cluster, env) }),
  };
  const [first = expect.unreachable()] = assessOnItsDay({ ...record, started }, allChecks).document.findings;
  expect(/^This run ignored HTTP_PROXY: .*`proxy: env`/.test(first.firstCheck)).toBe(namesProxy);
  expect(JSON.stringify(started)).not.toContain('canary');
});
