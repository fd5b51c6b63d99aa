import { type AisbfRelease, DEFAULT_RELEASE, RELEASES } from '../../../packages/fake-aisbf/src/releases.js';
import type { LabOptions, NodeKindName } from '../../../packages/lab/src/lab-options.js';
import { usesReleasedNodes } from '../../lab/released/released.js';
import { isQuickRun } from '../../support/quick-files.js';
import { drawSample } from '../../support/sample.js';
import { scenarioSeed } from '../../support/scenario-seed.js';

/** A fake or released node of one release. */
export interface Kind {
  readonly kind: NodeKindName;
  readonly release: string;
  /** If true, the defect that keeps the release from opening MySQL is patched in memory. */
  readonly repaired: boolean;
  readonly options: LabOptions;
}

function kind(nodeKind: NodeKindName, release: string, repaired = false): Kind {
  return { kind: nodeKind, release, repaired, options: { nodes: 2, engine: 'native', nodeKind, release, repair: repaired } };
}

const cannotOpenMysql = ({ quirks }: AisbfRelease): boolean => quirks.includes('mysql-unusable');
const fakeAndReal = (release: string, repaired = false): readonly Kind[] => [
  kind('fake', release, repaired),
  kind('real', release, repaired),
];

export interface Kinds {
  /** The kinds of the default release and of the newest release. */
  readonly usual: readonly Kind[];
  /** The kinds of the other releases. Ordinary runs use only their fake nodes, because released nodes take minutes. */
  readonly others: readonly Kind[];
  /** The kinds that cannot open MySQL as shipped. They know no user, so they run a reduced suite. */
  readonly broken: readonly Kind[];
}

/** Returns the kinds of every supported release. A release that cannot open MySQL is included both as shipped and repaired. */
export function kindsOf(releases: readonly AisbfRelease[]): Kinds {
  const supported = releases.filter((one) => one.supported);
  const isUsual = (one: AisbfRelease): boolean => one.default || one === supported.at(-1);
  const withWorkingMysql = (selected: readonly AisbfRelease[]): readonly Kind[] =>
    selected.flatMap((one) => fakeAndReal(one.release, cannotOpenMysql(one)));
  return {
    usual: withWorkingMysql(supported.filter(isUsual)),
    others: withWorkingMysql(supported.filter((one) => !isUsual(one))),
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

/** The kinds of node to test. `AISBF_CHECK_KIND=real` omits fake nodes, which do not need the machine to themselves. */
export const nodeKinds: readonly NodeKindName[] =
  requestedKind === undefined ? (usesReleasedNodes ? ['fake', 'real'] : ['fake']) : requestedKind.startsWith('real') ? ['real'] : ['fake'];

/** A run draws this many fake kinds. tests/contract/fake-node/recordings.test.ts compares the recordings of every release in every run. */
const FAKE_KINDS_PER_RUN = 2;
const isBroken = (one: Kind): boolean => broken.some((other) => kindName(other) === kindName(one));
/** An ordinary run draws one released kind, because each takes minutes. */
const usualReal = drawSample(
  usual.filter((one) => one.kind === 'real'),
  allReleases ? usual.length : 1,
  scenarioSeed(),
);
const defaultFakes = usual.filter((one) => one.kind === 'fake' && one.release === DEFAULT_RELEASE);
const drawnFakes = drawSample(
  [...usual, ...others, ...broken].filter((one) => one.kind === 'fake'),
  allReleases ? Number.POSITIVE_INFINITY : FAKE_KINDS_PER_RUN,
  scenarioSeed(),
);
const fakes = isQuickRun() && !allReleases ? defaultFakes : drawnFakes;
const defaultKinds: readonly Kind[] = [
  ...fakes,
  ...usualReal,
  ...[...others, ...broken].filter((one) => allReleases && one.kind === 'real'),
];

const chosen: readonly Kind[] =
  requestedKind === undefined || requestedKind === 'real' || requestedKind === 'fake'
    ? defaultKinds.filter((one) => nodeKinds.includes(one.kind))
    : kindsNamed(requestedKind);

/**
 * The kinds that this run tests: fake ones, plus one released kind drawn by the seed with `AISBF_CHECK_REAL=1`, or all released kinds with
 * `AISBF_CHECK_RELEASES=all`. `AISBF_CHECK_KIND` overrides this, for example with `real` or `real-0.99.87`.
 */
export const kinds: readonly Kind[] = chosen.filter((one) => !isBroken(one));

/** The chosen kinds that cannot open MySQL. */
export const brokenKinds: readonly Kind[] = chosen.filter(isBroken);
