import { describe, expect, it } from 'vitest';
import { type Located, locate as locateAmong } from './locate.js';
import type { LevelExposure, Observation } from './observation.js';

const nodes = ['north', 'south', 'east', 'west', 'centre'];
const users = ['ada', 'ben', 'eve'];
const routes = ['quick', 'long', 'cheap', 'deep'];

const factors = ['node', 'user', 'route', 'provider', 'store', 'link', 'order'] as const;
type Factor = (typeof factors)[number];
const locate = (observations: readonly Observation<Factor>[], grouped?: Factor): readonly Located<Factor>[] =>
  locateAmong(observations, { factors, ...(grouped === undefined ? {} : { grouped }) });

interface Request {
  readonly node: string;
  readonly user: string;
  readonly route: string;
}

const requests: readonly Request[] = nodes.flatMap((node) => users.flatMap((user) => routes.map((route) => ({ node, user, route }))));

const metBy = ({ node, user, route }: Request): readonly LevelExposure<Factor>[] => [
  { factor: 'node', level: node },
  { factor: 'user', level: user },
  { factor: 'route', level: route },
];

/** Observes each request 4 times, with the given number of failures. */
const observed = (failuresOf: (request: Request) => number): readonly Observation<Factor>[] =>
  requests.map((request) => ({ met: metBy(request), failed: failuresOf(request), of: 4 }));

const brief = (located: readonly Located<Factor>[]): readonly string[] =>
  located.map(({ kind, cause }) => `${kind} ${cause.map(({ level }) => level).join(' with ')}`.trim()).toSorted();

describe('locate', () => {
  it('finds nothing where nothing fails', () => {
    expect(locate(observed(() => 0))).toEqual([]);
  });

  it('names a node that fails every second time, with its rate', () => {
    const [found, ...more] = locate(observed(({ node }) => (node === 'east' ? 2 : 0)));
    expect(more).toEqual([]);
    expect(found).toMatchObject({ kind: 'attributed', cause: [{ factor: 'node', level: 'east' }], rivals: [] });
    expect(found?.rate).toBeCloseTo(0.5, 1);
    expect(found?.failures.map((at) => requests[at]?.node)).toEqual(Array(users.length * routes.length).fill('east'));
  });

  it('names several causes at once, each with its own rate', () => {
    const found = locate(observed(({ node, route }) => (node === 'east' ? 4 : route === 'long' ? 2 : 0)));
    expect(brief(found)).toEqual(['attributed east', 'attributed long']);
    expect(found.map(({ rate }) => rate > 0.9).toSorted()).toEqual([false, true]);
  });

  it('names a pair where neither half fails alone', () => {
    const found = locate(observed(({ node, user }) => (node === 'east' && user === 'ben' ? 4 : 0)));
    expect(brief(found)).toEqual(['attributed east with ben']);
  });

  it('names a group of nodes as one cause', () => {
    const alike = ['north', 'east', 'west'];
    const found = locate(
      observed(({ node }) => (alike.includes(node) ? 3 : 0)),
      'node',
    );
    expect(found.map(({ cause }) => cause.map(({ level }) => level))).toEqual([alike]);
  });

  it('reports a partial failure of everything', () => {
    const found = locate(
      observed(({ node, user, route }) => ((nodes.indexOf(node) + users.indexOf(user) + routes.indexOf(route)) % 2 ? 1 : 2)),
    );
    expect(brief(found)).toEqual(['everything']);
    expect(found[0]?.rate).toBeGreaterThan(0.2);
  });

  it('names no cause for a few scattered failures', () => {
    const found = locate(
      observed(({ node, user, route }) =>
        ['north ada quick', 'east ben long', 'west eve deep'].includes(`${node} ${user} ${route}`) ? 1 : 0,
      ),
    );
    expect(brief(found)).toEqual(['unattributed']);
  });

  it('does not clear a provider because of requests that a rotation sent elsewhere', () => {
    const providers = ['fox', 'owl', 'elk'];
    const rotations = providers.map((_, at) => providers.filter((_provider, place) => place !== at));
    const found = locate(
      nodes.flatMap((node) =>
        rotations.map(
          (members): Observation<Factor> => ({
            met: [{ factor: 'node', level: node }, ...members.map((level) => ({ factor: 'provider' as const, level, share: 0.5 }))],
            failed: members.includes('fox') ? 3 : 0,
            of: 6,
          }),
        ),
      ),
    );
    expect(brief(found)).toEqual(['attributed fox']);
    expect(found[0]?.rate).toBeGreaterThan(0.9);
  });

  it('spreads requests with an unknown node over all nodes', () => {
    const direct = observed(({ node }) => (node === 'east' ? 4 : 0));
    const behindBalancer: Observation<Factor> = { met: [{ factor: 'user', level: 'ada' }], unknown: ['node'], failed: 4, of: 20 };
    expect(brief(locate([...direct, behindBalancer]))).toEqual(['attributed east']);
  });

  it('names the alternatives that no observation separates', () => {
    const [found] = locate(
      observed(({ user }) => (user === 'ben' ? 4 : 0)).map((one) => ({
        ...one,
        met: one.met.flatMap((level) => (level.level === 'ben' ? [level, { factor: 'provider' as const, level: 'box' }] : level)),
      })),
    );
    expect(found).toMatchObject({ kind: 'aliased', cause: [{ level: 'ben' }], rivals: [[{ factor: 'provider', level: 'box' }]] });
  });

  it('takes any factor: links and stores as well as nodes', () => {
    const found = locate(
      nodes.flatMap((node) =>
        ['mysql', 'redis'].map(
          (store): Observation<Factor> => ({
            met: [
              { factor: 'node', level: node },
              { factor: 'store', level: store },
              { factor: 'link', level: `${node}-${store}` },
            ],
            failed: node === 'east' && store === 'redis' ? 9 : 0,
            of: 12,
          }),
        ),
      ),
    );
    expect(found).toMatchObject([{ cause: [{ factor: 'link', level: 'east-redis' }] }]);
  });

  it('finds that every third request fails', () => {
    const inOrder = [...requests, ...requests].map((request, at): Observation<Factor> => {
      const shuffled = requests[(at * 37) % requests.length] ?? request;
      // Multiples of the true period fail always as well, but each explains only a part.
      const periods = [2, 3, 6, 9].map(
        (length): LevelExposure<Factor> => ({ factor: 'order', level: `every ${length} from ${at % length}` }),
      );
      return { met: [...metBy(shuffled), ...periods], failed: at % 3 === 1 ? 1 : 0, of: 1 };
    });
    expect(brief(locate(inOrder))).toEqual(['attributed every 3 from 1']);
  });

  it('gives the same result for any order of observations', () => {
    const all = observed(({ node, route }) => (node === 'east' ? 3 : route === 'long' ? 1 : 0));
    expect(brief(locate(all.toReversed()))).toEqual(brief(locate(all)));
  });
});
