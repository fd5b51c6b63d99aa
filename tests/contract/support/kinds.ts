import { type AisbfRelease, DEFAULT_RELEASE, RELEASES } from '../../../packages/fake-aisbf/src/releases.js';
import type { LabOptions, NodeKindName } from '../../../packages/lab/src/model/lab-options.js';
import { hasQuirk } from '../../../packages/lab/src/topology/has-quirk.js';
import { usesReleasedNodes } from '../../lab/released/released.js';

/** A fake or released node of one release. */
export interface Kind {
  readonly kind: NodeKindName;
  readonly release: string;
  /** If true, the defect that keeps the release from opening MySQL is patched in memory. */
  readonly repaired: boolean;
  readonly options: LabOptions;
}

/** Real nodes of a release that the lab cannot install run from this Python environment. */
const python = process.env['AISBF_CHECK_PYTHON'];

export const releaseHas = ({ release }: Pick<Kind, 'release'>, quirk: string): boolean =>
  hasQuirk({ contract: 'aisbf-0.99', release }, quirk);

function kind(nodeKind: NodeKindName, release: string, repaired = false): Kind {
  const own = nodeKind === 'real' && python !== undefined && { python };
  return { kind: nodeKind, release, repaired, options: { nodes: 2, engine: 'native', nodeKind, release, repair: repaired, ...own } };
}

const cannotOpenMysql = ({ quirks }: AisbfRelease): boolean => quirks.includes('mysql-unusable');
const fakeAndReal = (release: string, repaired = false): readonly Kind[] => [
  kind('fake', release, repaired),
  kind('real', release, repaired),
];

export interface Kinds {
  /** The kinds of the default release and of the newest release. */
  readonly usual: readonly Kind[];
  /** The kinds of the other releases. */
  readonly others: readonly Kind[];
  /** The kinds that cannot open MySQL as shipped. They know no user, so they run a reduced suite. */
  readonly broken: readonly Kind[];
}

/**
 * Returns the kinds of every release. A release that cannot open MySQL is included both as shipped and repaired, and one that the lab
 * cannot install only with fake nodes.
 */
export function kindsOf(releases: readonly AisbfRelease[]): Kinds {
  const supported = releases.filter((one) => one.supported);
  const isUsual = (one: AisbfRelease): boolean => one.default || one === supported.at(-1);
  const withWorkingMysql = (selected: readonly AisbfRelease[]): readonly Kind[] =>
    selected.flatMap((one) => fakeAndReal(one.release, cannotOpenMysql(one)));
  return {
    usual: withWorkingMysql(supported.filter(isUsual)),
    others: [
      ...withWorkingMysql(supported.filter((one) => !isUsual(one))),
      ...releases.filter((one) => !one.supported).map(({ release }) => kind('fake', release)),
    ],
    broken: supported.filter(cannotOpenMysql).flatMap(({ release }) => fakeAndReal(release)),
  };
}

const { usual, others, broken } = kindsOf(RELEASES);
const requestedKind = process.env['AISBF_CHECK_KIND'];
const allReleases = process.env['AISBF_CHECK_RELEASES'] === 'all';

/** Returns a name such as `real-0.99.87` or `fake-0.99.92-repaired`. */
export const kindName = ({ kind: name, release, repaired }: Kind): string => `${name}-${release}${repaired ? '-repaired' : ''}`;

function kindsNamed(name: string): readonly Kind[] {
  const [, nodeKind, release = '', repaired] = /^(fake|real)-(\d+\.\d+\.\d+)(-repaired)?$/.exec(name) ?? [];
  if (nodeKind !== 'fake' && nodeKind !== 'real')
    throw new Error(`AISBF_CHECK_KIND=${name} names no kind. Please say real, or real-0.99.87, for one.`);
  return [kind(nodeKind, release, repaired !== undefined)];
}

/** Released nodes are tested in the Vitest project `released`, or with `AISBF_CHECK_KIND=real`. */
export const nodeKinds: readonly NodeKindName[] = [(requestedKind?.startsWith('real') ?? usesReleasedNodes) ? 'real' : 'fake'];

const isBroken = (one: Kind): boolean => broken.some((other) => kindName(other) === kindName(one));

/** tests/contract/fake-node/recordings.test.ts compares the recordings of every release in every run. */
const defaultKinds: readonly Kind[] = allReleases ? [...usual, ...others, ...broken] : fakeAndReal(DEFAULT_RELEASE);

const chosen: readonly Kind[] =
  requestedKind === undefined || requestedKind === 'real' || requestedKind === 'fake'
    ? defaultKinds.filter((one) => nodeKinds.includes(one.kind))
    : kindsNamed(requestedKind);

/** The kinds that this run tests: the default release, every release with `AISBF_CHECK_RELEASES=all`, or one such as `AISBF_CHECK_KIND=real-0.99.87`. */
export const kinds: readonly Kind[] = chosen.filter((one) => !isBroken(one));

/** The chosen kinds that cannot open MySQL. */
export const brokenKinds: readonly Kind[] = chosen.filter(isBroken);
