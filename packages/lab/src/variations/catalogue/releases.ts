import { DEFAULT_RELEASE, RELEASES } from 'fake-aisbf/releases';
import type { NodeSetup } from '../../generated-files/node-files.js';
import { changeDatabase, configureNodes, declareNoContract } from '../changes.js';
import { nodesRespond } from '../proofs/responses.js';
import { databaseConfirms } from '../proofs/stores.js';
import type { Variation, VariationContext, VariationGroup } from '../variation.js';

const hasVersion = (release: string) => nodesRespond({ path: '/version', status: 200, contains: `"${release}"` });

const supportedReleases = RELEASES.filter(({ supported, release }) => supported && release !== DEFAULT_RELEASE).map(
  ({ release, quirks }): Variation => {
    const cannotOpenMysql = quirks.includes('mysql-unusable');
    return {
      id: `release-${release}`,
      title: `every node runs ${release}${cannotOpenMysql ? ', repaired so that it opens MySQL' : ''}`,
      ownLab: { release, repair: cannotOpenMysql },
      // This fault cannot be injected: it runs one node on a fixed release, which may be the release under test.
      excludes: ['node-other-version'],
      proof: hasVersion(release),
    };
  },
);

const restartNodesWith =
  (settings: Partial<NodeSetup>) =>
  (context: VariationContext): Promise<void> => {
    declareNoContract(context);
    return configureNodes(context, (setup) => ({ ...setup, ...settings }));
  };

const unrecordedRelease = (id: string, release: string): Variation => ({
  id,
  title: `every node runs ${release}, whose behaviour is not recorded; the cluster file names no release`,
  fakeOnly: true,
  // A fake node then behaves like the newest known release, which may need the repair to open MySQL.
  ownLab: { repair: true },
  apply: restartNodesWith({ release }),
  proof: hasVersion(release),
});

const NEWEST_RELEASE = RELEASES.at(-1)?.release ?? DEFAULT_RELEASE;

const NEXT_PATCH_RELEASE = NEWEST_RELEASE.replace(/\d+$/, (patch) => String(Number(patch) + 1));
const NEXT_MAJOR_RELEASE = `${Number.parseInt(NEWEST_RELEASE, 10) + 1}.0.0`;

export const releases: VariationGroup = {
  title: 'Releases of AISBF',
  variations: [
    ...supportedReleases,
    unrecordedRelease('release-next', NEXT_PATCH_RELEASE),
    unrecordedRelease('release-major', NEXT_MAJOR_RELEASE),
    unrecordedRelease('release-post', `${NEWEST_RELEASE}.post1`),
    {
      id: 'release-without-version',
      title: 'every node runs a release from before `/version`',
      fakeOnly: true,
      apply: restartNodesWith({ quirks: ['lacks-version'] }),
      requiredWarning: 'release-too-old',
      // This fault is invisible without `/version`.
      masks: ['node-other-version'],
      proof: nodesRespond({ path: '/version', status: 404 }),
    },
    {
      id: 'schema-ahead',
      title: 'the migration of the next release has added a column and a table',
      apply: (context) =>
        changeDatabase(
          context,
          'ALTER TABLE user_api_tokens ADD COLUMN next_release TEXT; CREATE TABLE audit_trail (id INT PRIMARY KEY)',
          'ALTER TABLE user_api_tokens DROP COLUMN next_release; DROP TABLE audit_trail',
        ),
      proof: databaseConfirms("SELECT COUNT(*) FROM information_schema.columns WHERE column_name = 'next_release'"),
    },
  ],
};
