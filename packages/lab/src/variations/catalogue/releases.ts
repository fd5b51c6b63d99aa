import { DEFAULT_RELEASE, RELEASES } from 'fake-aisbf/releases';
import type { NodeSetup } from '../../files/node-files.js';
import { changeDatabase, configureNodes, declareNoContract } from '../changes.js';
import { nodesRespond } from '../proofs/responses.js';
import { databaseConfirms } from '../proofs/stores.js';
import type { Site, Variation, VariationGroup } from '../variation.js';

const hasVersion = (release: string) => nodesRespond({ path: '/version', status: 200, has: `"${release}"` });

/** One variation for each supported release other than the lab's default. */
const recordedReleases = RELEASES.filter(({ supported, release }) => supported && release !== DEFAULT_RELEASE).map(
  ({ release, quirks }): Variation => ({
    id: `release-${release}`,
    title: `every node runs ${release}${quirks.includes('mysql-unusable') ? ', repaired so that it opens MySQL' : ''}`,
    ownLab: { release, repair: quirks.includes('mysql-unusable') },
    // That fault runs one node on a fixed release, which may be this one.
    excludes: ['node-other-version'],
    proof: hasVersion(release),
  }),
);

/** Returns an `apply` hook that restarts the nodes with these settings, and removes contract and release from the cluster file. */
const restartNodesWith =
  (settings: Partial<NodeSetup>) =>
  (site: Site): Promise<void> => {
    declareNoContract(site);
    return configureNodes(site, (setup) => ({ ...setup, ...settings }));
  };

/** Returns a variation in which fake nodes report a release whose behaviour has not been recorded. */
const unrecordedRelease = (id: string, release: string): Variation => ({
  id,
  title: `every node runs ${release}, whose behaviour is not recorded; the cluster file names no release`,
  fakeOnly: true,
  // A fake node behaves like the newest recorded release, which may need the lab's repair to open MySQL.
  ownLab: { repair: true },
  apply: restartNodesWith({ release }),
  proof: hasVersion(release),
});

const NEWEST_RELEASE = RELEASES.at(-1)?.release ?? DEFAULT_RELEASE;

/** Healthy clusters that run an older, newer or unknown release of AISBF. See ../variation.ts for the fields. */
export const releases: VariationGroup = {
  title: 'Releases of AISBF',
  variations: [
    ...recordedReleases,
    unrecordedRelease(
      'release-next',
      NEWEST_RELEASE.replace(/\d+$/, (patch) => String(Number(patch) + 1)),
    ),
    unrecordedRelease('release-major', `${Number.parseInt(NEWEST_RELEASE, 10) + 1}.0.0`),
    unrecordedRelease('release-post', `${NEWEST_RELEASE}.post1`),
    {
      id: 'release-without-version',
      title: 'every node runs a release from before `/version`',
      fakeOnly: true,
      apply: restartNodesWith({ quirks: ['lacks-version'] }),
      says: 'release-too-old',
      masks: ['node-other-version'],
      proof: nodesRespond({ path: '/version', status: 404 }),
    },
    {
      id: 'schema-ahead',
      title: 'the migration of the next release has added a column and a table',
      apply: (site) =>
        changeDatabase(
          site,
          'ALTER TABLE user_api_tokens ADD COLUMN next_release TEXT; CREATE TABLE audit_trail (id INT PRIMARY KEY)',
          'ALTER TABLE user_api_tokens DROP COLUMN next_release; DROP TABLE audit_trail',
        ),
      proof: databaseConfirms("SELECT COUNT(*) FROM information_schema.columns WHERE column_name = 'next_release'"),
    },
  ],
};
