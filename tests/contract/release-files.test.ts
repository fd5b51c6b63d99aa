import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, test } from 'vitest';
import { QUIRKS, quirksOf } from '../../packages/aisbf-check/src/contracts/quirks.js';
import { QUIRKS_AND_FAULTS, shippedQuirks } from '../../packages/fake-aisbf/src/node/quirks.js';
import { releasesFolder } from '../../packages/fake-aisbf/src/release-files.js';
import {
  type AisbfRelease,
  DEFAULT_RELEASE,
  defaultOf,
  RELEASES,
  releaseBefore,
  releaseLike,
} from '../../packages/fake-aisbf/src/releases.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { installReal } from '../../packages/lab/src/components/nodes/released/install.js';
import { stringLiterals } from '../docs/support/string-literals.js';
import { kindName, kindsOf } from './support/kinds.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const filesIn = (folder: string): readonly string[] =>
  readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(root.length));

describe('the files of releases/', () => {
  it('are named after their release, and one that the lab can start is the default', () => {
    expect(readdirSync(releasesFolder()).sort()).toEqual([...RELEASES.map(({ release }) => `${release}.json`), 'config-schemas'].sort());
    expect(RELEASES.filter(({ supported }) => supported).map(({ release }) => release)).toContain(DEFAULT_RELEASE);
  });

  it('mark 0.100.0, which is not on PyPI, so that nothing tries to install it', async () => {
    const { usual, others } = kindsOf(RELEASES);
    expect(RELEASES.filter(({ supported }) => !supported).map(({ release }) => release)).toEqual(['0.100.0']);
    expect([...usual, ...others].filter(({ release }) => release === '0.100.0').map(kindName)).toEqual(['fake-0.100.0']);
    const advice = /0\.100\.0 is not on PyPI\. Please .* --python/;
    await expect(installReal({ releases: ['0.100.0'], log: expect.unreachable })).rejects.toThrow(advice);
    await expect(startLab({ nodeKind: 'real', release: '0.100.0' })).rejects.toThrow(advice);
  });

  it('have quirks that the contract and the fake node both know, by the same ids', () => {
    const shipped = new Set(RELEASES.flatMap(({ quirks }) => quirks));
    expect(new Set(RELEASES.flatMap(({ release }) => [...quirksOf(release)]))).toEqual(shipped);
    expect(new Set(RELEASES.flatMap(({ release }) => shippedQuirks(release)))).toEqual(shipped);
  });

  it('have every quirk that either side knows', () => {
    const shipped = RELEASES.flatMap(({ quirks }) => quirks).concat(
      'chat-errors',
      'keeps-tokens',
      'keeps-user-config',
      'mixes-answers',
      'lacks-version',
    );
    expect(Object.keys(QUIRKS).filter((id) => !shipped.includes(id))).toEqual([]);
    expect(Object.keys(QUIRKS_AND_FAULTS).filter((id) => !shipped.includes(id))).toEqual([]);
  });

  it('have the quirks that stored records name', () => {
    const stored = filesIn('fixtures/records')
      .filter((file) => file.endsWith('.ndjson'))
      .flatMap((file) => /"type":"contract-decided".*?"quirks":(\[[^\]]*\])/.exec(read(file))?.[1] ?? [])
      .flatMap((list): readonly string[] => JSON.parse(list));
    expect(stored.length).toBeGreaterThan(40);
    expect(stored.filter((id) => !Object.hasOwn(QUIRKS, id))).toEqual([]);
  });
});

describe('a new release is one file', () => {
  const added: AisbfRelease = { release: '0.999.1', supported: true, default: false, quirks: ['tier-fails', 'mysql-unusable'] };
  const releases = [...RELEASES, added];

  it('the contract and the fake node read its quirks from that file', () => {
    expect([...quirksOf('0.999.1', releases)]).toEqual(added.quirks);
    expect(shippedQuirks('0.999.1', releases)).toEqual(added.quirks);
    expect(releaseLike('0.999.0', releases)).toEqual(RELEASES.at(-1));
  });

  it('the contract suite runs on its nodes, fake and released', () => {
    const { usual, others, broken } = kindsOf(releases);
    expect(usual.map(kindName)).toEqual(
      expect.arrayContaining([`real-${DEFAULT_RELEASE}`, 'fake-0.999.1-repaired', 'real-0.999.1-repaired']),
    );
    expect(broken.map(kindName)).toEqual(expect.arrayContaining(['fake-0.999.1', 'real-0.999.1']));
    expect(new Set([...usual, ...others].map(({ release }) => release)).size).toBe(releases.length);
  });

  it('an unknown quirk is an error on both sides', () => {
    const typo = [...RELEASES, { ...added, quirks: ['tier-fail'] }];
    expect(() => quirksOf('0.999.1', typo)).toThrow(/does not know the quirk tier-fail of releases\/0\.999\.1\.json/);
    expect(() => shippedQuirks('0.999.1', typo)).toThrow(/does not know the quirk tier-fail of releases\/0\.999\.1\.json/);
  });

  it('it can become the default only if no other release is marked as the default', () => {
    const marked = { ...added, default: true };
    expect(() => defaultOf([...RELEASES, marked])).toThrow(/more than one/);
    expect(defaultOf([...RELEASES.map((one) => ({ ...one, default: false })), marked])).toBe('0.999.1');
    expect(releaseBefore('0.999.1', releases)).toBe(RELEASES.findLast(({ supported }) => supported)?.release);
  });

  /** Matches a version, except one that a message gives as an example. */
  const VERSION = /(?<!such as '|e\.g\. |for example )\b0\.(?:99|100)\.\d+\b/;

  test('no other file of the program, its scripts or its workflows names a release', () => {
    const sources = filesIn('packages').filter((file) => /^packages\/[^/]+\/src\/.*(?<!\.test)\.ts$/.test(file));
    const named = sources.filter((file) => VERSION.test(read(file)) && stringLiterals(read(file)).some((text) => VERSION.test(text)));
    const code = (file: string): string => read(file).replaceAll(/^\s*(?:\/\/|#|\*|\/\*).*$/gm, '');
    const scripts = ['scripts', '.ci', '.github', 'docker'].flatMap(filesIn).filter((file) => !file.startsWith('docker/by-hand'));
    expect(sources.length).toBeGreaterThan(300);
    expect([...named, ...scripts.filter((file) => VERSION.test(code(file)))]).toEqual([]);
  });
});
