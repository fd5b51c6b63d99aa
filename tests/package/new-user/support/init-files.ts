import type { Lab } from '../../../../packages/lab/src/model/lab.js';

type Env = Readonly<Record<string, string>>;

interface Expected {
  readonly exitCode: 0 | 1;
  /** Each finding with its suspects. */
  readonly found: readonly string[];
}

/** One expectation, or one without and one with `--allow spends,mutates`. */
export type Expectation = Expected | { readonly reading: Expected; readonly allowed: Expected };

/** A file as `init` writes it, and what `diagnose` finds with it. */
export interface InitFile {
  readonly name: string;
  words(lab: Lab): readonly string[];
  env(lab: Lab): Env;
  readonly healthy: readonly string[];
  readonly sick: Readonly<Record<string, Expectation>>;
}

const urls = (lab: Lab) => lab.nodes.map(({ spec, url }) => `${spec.id}=${url}`);
const nodes = (lab: Lab): Env => ({ AISBF_CHECK_NODES: urls(lab).join(',') });
const token = (lab: Lab): Env => ({ AISBF_CHECK_TOKEN: lab.env['AISBF_TOKEN_OPS'] ?? '' });
const userToken = (lab: Lab): Env => ({ AISBF_CHECK_USER_TOKEN: lab.env['AISBF_TOKEN_ADMIN'] ?? '' });
const stores = (lab: Lab): Env => ({
  AISBF_CHECK_MYSQL_URL: lab.env['AISBF_MYSQL_URL'] ?? '',
  AISBF_CHECK_REDIS_URL: lab.env['AISBF_REDIS_URL'] ?? '',
});

const SMALL = 'coverage-too-small identities';
const DOWN_AND_SMALL = { exitCode: 1, found: ['node-unreachable aisbf-1', SMALL] } as const;
const UNSEEN = { exitCode: 0, found: [SMALL] } as const;
const SQLITE = { exitCode: 1, found: ['node-on-another-database aisbf-3'] } as const;

/** A read-only run sees only keys under an unknown prefix. It takes a chat request to attribute them to a node. */
const OTHER_PREFIX = {
  reading: { exitCode: 0, found: ['stray-keys redis'] },
  allowed: { exitCode: 1, found: ['node-uses-another-cache aisbf-2'] },
} as const;

const fromEnv = () => ['--from-env'];
const from = (lab: Lab) => ['--from', ...urls(lab)];

/** tests/lab/init-files.test.ts has the other combinations of `--from-env`. */
export const INIT_FILES: readonly InitFile[] = [
  {
    name: '--from-env, nodes alone',
    words: fromEnv,
    env: nodes,
    healthy: [SMALL],
    sick: { 'node-on-sqlite:aisbf-3': UNSEEN, 'node-down:aisbf-1': DOWN_AND_SMALL },
  },
  {
    name: '--from, a user',
    words: (lab) => [...from(lab), '--user', 'admin'],
    env: userToken,
    healthy: [],
    sick: { 'node-on-sqlite:aisbf-3': SQLITE },
  },
  {
    name: '--from, everything',
    words: (lab) => [...from(lab), '--user', 'admin', '--entry', lab.balancer.url],
    env: (lab) => ({ ...token(lab), ...userToken(lab), ...stores(lab) }),
    healthy: [],
    sick: { 'node-other-prefix:aisbf-2': OTHER_PREFIX },
  },
];
