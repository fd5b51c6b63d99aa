import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readExpected } from '../corpus/store.js';
import { readWanted } from '../corpus/wanted.js';

/** The diagnosis still states a false cause for these lookalikes. Remove a name when its finding is corrected, and never add one. */
const KNOWN_FALSE_CAUSES: readonly string[] = [
  'balancer-queue-is-full',
  'cleanup-job-deletes-keys',
  'cluster-file-names-restored-copy',
  'firewall-keeps-this-machine-from-mysql',
  'firewall-reloads-repeatedly',
  'firewall-resets-this-machine',
  'node-prints-debug-page',
  'nodes-cut-off-from-mysql',
  'outbound-proxy-cannot-resolve',
  'outbound-proxy-fails-sometimes',
  'provider-path-is-wrong',
  'reader-account-used-up-its-quota',
  'service-port-proxies-buffer',
  'service-port-proxy-fails',
  'sidecar-adds-system-prompt',
  'sidecar-caches-old-listings',
  'sidecar-strips-cookies',
  'sidecars-replace-user-tokens',
  'sidecars-rewrite-username',
  'slow-vpn-to-one-node',
  'two-upstreams-share-a-name',
  'user-token-also-listed-as-global',
  'web-filter-returns-login-page',
];

/** The diagnosis still accuses an innocent component for these. */
const KNOWN_FALSE_ACCUSATIONS: readonly string[] = ['sidecars-replace-user-tokens'];

const CORPUS = join(import.meta.dirname, '../../fixtures/corpus');
// This test reads the stored results. tests/corpus/corpus.test.ts proves that the diagnosis still gives them.
const records = [...readExpected(CORPUS, 'lookalikes')];

const namesWith = (mistake: RegExp): readonly string[] =>
  records.filter(([, { wrong }]) => wrong.some((line) => mistake.test(line))).map(([name]) => name);

test('every record of a lookalike has a false cause that no title may state', () => {
  const wantedOf = readWanted(CORPUS, 'lookalikes');
  expect(records.length).toBeGreaterThanOrEqual(30);
  expect(records.map(([name]) => name).filter((name) => wantedOf(name)?.never === undefined)).toEqual([]);
});

test('no title or first check states the false cause of a lookalike, except the known ones', () => {
  expect(namesWith(/^(first check )?says /)).toEqual(KNOWN_FALSE_CAUSES);
});

test('no finding of a lookalike accuses an innocent component, except the known ones', () => {
  expect(namesWith(/^accuses /)).toEqual(KNOWN_FALSE_ACCUSATIONS);
});
