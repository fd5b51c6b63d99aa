import { once } from 'node:events';
import { allChecks, assessOnItsDay } from 'aisbf-check/runs';
import { memoize, noop, uniq } from 'es-toolkit';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { answered } from '../../../../aisbf-check/testing/checks/outcomes.js';
import { type Edit, http, instead } from '../../../../aisbf-check/testing/stored/edits.js';
import { rejected, runOf } from '../../../../aisbf-check/testing/stored/incidents.js';
import { stored } from '../../../../aisbf-check/testing/stored/records.js';
import { faultName } from './candidates.js';
import type { FindingState } from './kept-faults.js';
import { planReproduction, type ReproductionPlan } from './plan-reproduction.js';
import type { RecordedResults } from './recorded-findings.js';
import { searchFaults } from './search.js';
import type { SearchLab } from './search-lab.js';
import { type Attempt, emptyTrial, type TrialSetup } from './trial.js';

const TRIAL_MS = 1000;
const HOUR_MS = 3_600_000;
const REPLAY = 'replay';

const planOf = memoize((name: string): ReproductionPlan => planReproduction(assessOnItsDay(stored(name), allChecks)));

/** Says how well a trial shows every finding of the record. A trial is named by its faults, and by {@link REPLAY}. */
type Shows = (trial: string, lab: number) => FindingState['match'] | 'rejected';

function attemptOf(setup: TrialSetup, recorded: RecordedResults, match: ReturnType<Shows>): Attempt {
  const isShown = match === 'same' || match === 'similar';
  const replays = setup.replay !== undefined;
  const outcome = isShown ? (replays ? 'replayed' : 'reproduced') : 'not-reproduced';
  const empty = emptyTrial(recorded);
  return {
    setup,
    labFindings: [],
    states: recorded.findings.map(({ isMain }) => ({ isMain, match: isShown ? match : 'missing' })),
    trial: {
      ...empty,
      faults: setup.faults.map(faultName),
      replays,
      outcome,
      findings: empty.findings.map((finding) => ({ ...finding, outcome })),
      ...(match === 'rejected' && { failed: 'The lab rejects a spec.' }),
    },
  };
}

async function search(plan: ReproductionPlan, shows: Shows = () => 'missing', withinMs = HOUR_MS) {
  vi.useFakeTimers({ toFake: ['performance'] });
  const tried: string[] = [];
  const labs = { created: 0, disposed: 0 };
  function createLab(): SearchLab {
    labs.created += 1;
    return {
      async runTrial(setup, recorded) {
        const name = [...setup.faults.map(faultName), ...(setup.replay === undefined ? [] : [REPLAY])].join(' + ');
        tried.push(name);
        vi.advanceTimersByTime(TRIAL_MS);
        return attemptOf(setup, recorded, shows(name, labs.created));
      },
      faultBehindRoutes: async () => undefined,
      async [Symbol.asyncDispose]() {
        labs.disposed += 1;
      },
    };
  }
  const result = await searchFaults(plan, { engine: 'native', nodeKind: 'fake', withinMs }, createLab, noop);
  return { ...result, tried, labs };
}

afterEach(() => void vi.useRealTimers());

const only =
  (wanted: string): Shows =>
  (trial) =>
    trial === wanted ? 'same' : 'missing';

const sqlite = planOf('node-on-sqlite@current');

describe('the order of trials', () => {
  test('is the likely faults, the replay, and then the other faults, each once', async () => {
    const { tried, best, untried, labs } = await search(sqlite);
    const replayAt = tried.indexOf(REPLAY);
    expect(tried.slice(0, replayAt)).toContainEqual(expect.stringMatching(/^node-on-sqlite:/));
    expect(tried.slice(replayAt + 1).filter((name) => name !== REPLAY)).not.toEqual([]);
    expect(uniq(tried)).toEqual(tried);
    expect({ best, untried, labs }).toEqual({ best: undefined, untried: 0, labs: { created: 1, disposed: 1 } });
  });

  test('begins with the lab as it is if a spec failed', async () => {
    expect(await search(planOf('node-errors-with-readme'), only(''))).toMatchObject({ tried: [''], best: { trial: { faults: [] } } });
  });

  test('has the replay before the faults, and only once, if a bad member explains the findings', async () => {
    const { tried } = await search({ ...sqlite, isDueToMembers: true });
    expect([tried[0], tried.lastIndexOf(REPLAY), tried.length > 1]).toEqual([REPLAY, 0, true]);
  });

  test('ends with a replay that shows the finding', async () => {
    const { tried, best } = await search(sqlite, only(REPLAY));
    expect([tried.at(-1), best?.trial.outcome]).toEqual([REPLAY, 'replayed']);
  });
});

describe('a fault that gives', () => {
  test('the same finding ends the search, and is the cause', async () => {
    const { tried, best } = await search(sqlite, () => 'same');
    expect(tried).toHaveLength(1);
    expect(best?.trial.causes).toEqual(tried);
  });

  test('similar failures is replaced by one that gives the finding', async () => {
    const [first = '', second = ''] = (await search(sqlite)).tried;
    const { tried, best } = await search(sqlite, (trial) => (trial === first ? 'similar' : 'same'));
    expect(tried).toEqual([first, second]);
    expect(best?.trial).toMatchObject({ faults: [second], causes: [second] });
  });

  test('similar failures stays if no other does better, and is no cause', async () => {
    const { tried, best } = await search(sqlite, () => 'similar');
    expect(tried).not.toContain(REPLAY);
    expect(best?.trial).toMatchObject({ faults: tried.slice(0, 1), causes: [] });
  });
});

describe('the time limit', () => {
  test.each(['node-on-sqlite@current', 'node-down@current'])('counts each trial that it skips once, for %s', async (name) => {
    const all = await search(planOf(name));
    const { tried, untried } = await search(planOf(name), undefined, 0);
    expect([tried.length, untried]).toEqual([1, all.tried.length - 1]);
  });

  test('ends the trial that is running, and begins no other', async () => {
    const createLab = (): SearchLab => ({
      async runTrial(setup, recorded, signal) {
        if (!signal.aborted) await once(signal, 'abort');
        return attemptOf(setup, recorded, 'rejected');
      },
      faultBehindRoutes: async () => undefined,
      [Symbol.asyncDispose]: () => Promise.resolve(),
    });
    const result = await searchFaults(
      planOf('node-errors-with-readme'),
      { engine: 'native', nodeKind: 'fake', withinMs: 1 },
      createLab,
      noop,
    );
    expect(result).toMatchObject({ best: undefined, trials: [{ faults: [] }], untried: 1 });
  });

  const withChecks = planReproduction(runOf({ edits: [rejected({ node: 'aisbf-2' })] }));
  const rejectsSpecs: Shows = (_trial, lab) => (lab === 1 ? 'rejected' : 'missing');

  test('also covers the second search, in a lab without the rejected specs', async () => {
    const { tried, labs, spec } = await search(withChecks, rejectsSpecs, 1.5 * TRIAL_MS);
    expect([tried.length, labs, spec.specs]).toEqual([2, { created: 2, disposed: 2 }, undefined]);
  });
});

test('faults are tried without the nodes that the recorded balancer hid', async () => {
  const hiddenIn = async (name: string) =>
    (await search(planOf(name), (trial) => (trial === '' ? 'missing' : 'same'))).best?.setup.hiddenNodes;
  expect(await hiddenIn('balancer-hides-dead-node@aisbf-3')).toEqual([expect.any(String)]);
  expect(await hiddenIn('node-down@current')).toEqual([]);
});

describe('a node that failed only directly', () => {
  const plan = planOf('node-wants-proxy-protocol@field');

  test('leaves the balancer after a fault, because the recorded clients got no failure', async () => {
    const { best } = await search(plan, () => 'same');
    expect(best).toMatchObject({ setup: { hiddenNodes: ['aisbf-2'] }, trial: { causes: [expect.stringContaining('aisbf-2')] } });
  });

  test('stays if the finding needs it there', async () => {
    const matches: FindingState['match'][] = ['same', 'similar'];
    const { best } = await search(plan, () => matches.shift() ?? 'missing');
    expect([best?.setup.hiddenNodes, matches]).toEqual([[], []]);
  });

  test.each(['node-slow@current', 'node-limits-concurrency@current'])('stays without another trial if it responded: %s', async (name) => {
    const { best, tried } = await search(planOf(name), () => 'same');
    expect([best?.setup.hiddenNodes, tried.length]).toEqual([[], 1]);
  });
});

describe('a spec that the balancer refuses', () => {
  function refusedWith(status: number): ReproductionPlan {
    const page = answered(status, `<html><body><h1>${status}</h1></body></html>`);
    const edit: Edit = instead(http({ balancer: true, chat: true }), page);
    return planReproduction(runOf({ checks: ['specs'], edits: [edit] }));
  }
  const SIZE_LIMIT = 'balancer-limits-request-size';

  test("with 413 gets the lab's size limit, and else a replay", async () => {
    expect((await search(refusedWith(413), only(SIZE_LIMIT))).best?.trial.faults).toEqual([SIZE_LIMIT]);
    expect((await search(refusedWith(413), only(REPLAY))).tried.slice(-2)).toEqual([SIZE_LIMIT, REPLAY]);
  });

  test('with another status does not', async () => {
    expect((await search(refusedWith(502))).tried).not.toContain(SIZE_LIMIT);
  });
});
