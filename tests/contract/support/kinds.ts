import { type AisbfRelease, DEFAULT_RELEASE, RELEASES } from '../../../packages/fake-aisbf/src/releases.js';
import type { LabOptions, NodeKindName } from '../../../packages/lab/src/lab-options.js';
import { realSent } from '../../lab/released/released.js';
import { isQuickRun } from '../../support/quick-files.js';
import { drawn } from '../../support/sample.js';
import { scenarioSeed } from '../../support/scenario-seed.js';

/** A kind of node of one release. */
export interface Kind {
  readonly kind: NodeKindName;
  readonly release: string;
  /** What kept the release from opening MySQL is repaired in memory. */
  readonly repaired: boolean;
  readonly options: LabOptions;
}

function kind(nodeKind: NodeKindName, release: string, repaired = false): Kind {
  return { kind: nodeKind, release, repaired, options: { nodes: 2, engine: 'native', nodeKind, release, repair: repaired } };
}

const cannotOpenMysql = ({ quirks }: AisbfRelease): boolean => quirks.includes('mysql-unusable');
const both = (release: string, repaired = false): readonly Kind[] => [kind('fake', release, repaired), kind('real', release, repaired)];

export interface Kinds {
  /** Of the default release and of the newest. */
  readonly usual: readonly Kind[];
  /** Of these only fake nodes are probed everywhere: released ones take minutes. */
  readonly others: readonly Kind[];
  /** They cannot open MySQL as shipped, and know no user: a suite of their own. */
  readonly broken: readonly Kind[];
}

/** What the contract suite runs on: every supported release, one that cannot open MySQL both as shipped and repaired. */
export function kindsOf(releases: readonly AisbfRelease[]): Kinds {
  const supported = releases.filter((one) => one.supported);
  const isUsual = (one: AisbfRelease): boolean => one.default || one === supported.at(-1);
  const whole = (some: readonly AisbfRelease[]): readonly Kind[] => some.flatMap((one) => both(one.release, cannotOpenMysql(one)));
  return {
    usual: whole(supported.filter(isUsual)),
    others: whole(supported.filter((one) => !isUsual(one))),
    broken: supported.filter(cannotOpenMysql).flatMap(({ release }) => both(release)),
  };
}

const { usual, others, broken } = kindsOf(RELEASES);
const only = process.env['AISBF_CHECK_KIND'];
const allReleases = process.env['AISBF_CHECK_RELEASES'] === 'all';

/** `real-0.99.87`, `fake-0.99.92-repaired`. */
export const kindName = ({ kind: name, release, repaired }: Kind): string => `${name}-${release}${repaired ? '-repaired' : ''}`;

function named(name: string): readonly Kind[] {
  const [, nodeKind, release = '', repaired] = /^(fake|real)-(\d+\.\d+\.\d+)(-repaired)?$/.exec(name) ?? [];
  if (nodeKind !== 'fake' && nodeKind !== 'real')
    throw new Error(`AISBF_CHECK_KIND=${name} names no kind. Please say real, or real-0.99.87, for one.`);
  return [kind(nodeKind, release, repaired !== undefined)];
}

/** Which kinds of node are asked; `AISBF_CHECK_KIND=real` leaves fake ones out, for they need no machine of their own. */
export const nodeKinds: readonly NodeKindName[] =
  only === undefined ? (realSent ? ['fake', 'real'] : ['fake']) : only.startsWith('real') ? ['real'] : ['fake'];

/** Fakes of each release in turn: recordings of every release are compared in every run (tests/contract/fake-node/recordings.test.ts). */
const FAKES = 2;
const isBroken = (one: Kind): boolean => broken.some((other) => kindName(other) === kindName(one));
/** One released kind in an ordinary run: each takes minutes. */
const usualReal = drawn(
  usual.filter((one) => one.kind === 'real'),
  allReleases ? usual.length : 1,
  scenarioSeed(),
);
const defaultFakes = usual.filter((one) => one.kind === 'fake' && one.release === DEFAULT_RELEASE);
const drawnFakes = drawn(
  [...usual, ...others, ...broken].filter((one) => one.kind === 'fake'),
  allReleases ? Number.POSITIVE_INFINITY : FAKES,
  scenarioSeed(),
);
const fakes = isQuickRun() && !allReleases ? defaultFakes : drawnFakes;
const inGeneral: readonly Kind[] = [...fakes, ...usualReal, ...[...others, ...broken].filter((one) => allReleases && one.kind === 'real')];

const chosen: readonly Kind[] =
  only === undefined || only === 'real' || only === 'fake' ? inGeneral.filter((one) => nodeKinds.includes(one.kind)) : named(only);

/**
 * Fake ones, and one released kind, drawn by the seed, where those are asked for (`AISBF_CHECK_REAL=1`); released ones of every release with `AISBF_CHECK_RELEASES=all`; or
 * what `AISBF_CHECK_KIND` names: `real` alone, or `real-0.99.87`.
 */
export const kinds: readonly Kind[] = chosen.filter((one) => !isBroken(one));

/** Those that cannot open MySQL: a suite of their own. */
export const brokenKinds: readonly Kind[] = chosen.filter(isBroken);
