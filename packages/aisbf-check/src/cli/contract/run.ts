import type { Node } from 'fake-aisbf/conformance';
import { behaviours, knownReleases, type Likeness, likest, look, type Release, type Sight, steadied } from 'fake-aisbf/conformance';
import { Redactor } from '../../record/redact.js';
import { createStatusLine } from '../../report/progress.js';
import { terminalText } from '../../report/terminal-text.js';
import { type Io, reportStyle } from '../process/io.js';
import { findAccessProblem } from './access-problem.js';
import { type VerifyResult, verifyReport } from './report.js';
import { targetNodeOf, type VerifyOptions } from './target-node.js';

/** A node matches a release only if more than this share of the compared behaviours are equal. */
const MIN_MATCH_RATIO = 0.5;

function bestMatchesIn(ranking: readonly Likeness[]): readonly Likeness[] {
  const [best] = ranking;
  if (best === undefined) return [];
  if (best.same <= best.of * MIN_MATCH_RATIO) return [];
  return ranking.filter((release) => release.facts === best.facts && release.same === best.same);
}

const VERSION_RESPONSE = /^200 \{"version":"[^"]+"\}$/;

/** The version number helps to rank the releases, but another number is no difference in behaviour. */
const withoutVersionNumber = (likeness: Likeness): Likeness => ({
  ...likeness,
  departures: likeness.departures.filter(({ expected, seen }) => !(VERSION_RESPONSE.test(expected) && VERSION_RESPONSE.test(seen))),
});

function exitCodeOf(best: Likeness | undefined, observations: readonly Sight[]): 0 | 1 | 2 {
  if (best === undefined) return 2;
  if (best.of === 0) return 2;
  if (best.departures.length > 0) return 1;
  // The user's token is optional, so `needs-user` is acceptable.
  const isIncomplete = observations.some(({ gap }) => gap !== undefined && gap !== 'needs-user');
  return isIncomplete ? 2 : 0;
}

function jsonDocument({ url, ranking, bestMatches, observations }: VerifyResult, exitCode: number, problem: string | null): object {
  const [best] = ranking;
  return {
    version: 1,
    url,
    problem,
    like: bestMatches.map(({ name }) => name),
    same: best?.same ?? 0,
    of: best?.of ?? 0,
    departures: best?.departures ?? [],
    notSeen: observations.filter(({ seen }) => seen === undefined).map(({ id, gap, why }) => ({ id, gap, why })),
    releases: ranking.map(({ name, same, of }) => ({ name, same, of })),
    exitCode,
  };
}

/** Probes every behaviour once, then repeats those that differ from the best match, to see whether the difference is stable. */
async function probeBehaviours(node: Node, releases: readonly Release[], io: Io): Promise<readonly Sight[]> {
  const progress = createStatusLine(io.stderr);
  let probedCount = 0;
  const firstPass = await look(node, behaviours, ({ title }) => {
    probedCount += 1;
    progress.show(`sent ${probedCount} of ${behaviours.length} · ${title}`);
  });
  // Nothing is repeated if the server matches no release (it is not a node) or has stopped responding.
  const hasStoppedResponding = firstPass.some(({ gap }) => gap === 'given-up');
  const [best] = hasStoppedResponding ? [] : bestMatchesIn(likest(releases, firstPass));
  const differingIds = best?.departures.map(({ id }) => id) ?? [];
  if (differingIds.length > 0) progress.show(`repeating ${differingIds.length} that differ`);
  const observations = await steadied(node, behaviours, firstPass, new Set(differingIds));
  progress.clear();
  // A response that differs from every release is printed, and may quote a provider's URL or key.
  const redactor = new Redactor();
  return observations.map((observation) => ({ ...observation, seen: observation.seen && redactor.text(observation.seen) }));
}

export async function verifyContract(options: VerifyOptions, io: Io): Promise<void> {
  const node = await targetNodeOf(options, io);
  try {
    const releases = knownReleases();
    const problem = await findAccessProblem(node, releases);
    const observations = problem === undefined ? await probeBehaviours(node, releases, io) : [];
    const ranking = problem === undefined ? likest(releases, observations).map(withoutVersionNumber) : [];
    const result: VerifyResult = { url: node.url, releases, ranking, bestMatches: bestMatchesIn(ranking), observations };
    const exitCode = exitCodeOf(ranking[0], observations);
    if (problem !== undefined) io.stderr.write(`${problem}\n`);
    if (options.json) io.stdout.write(`${JSON.stringify(jsonDocument(result, exitCode, problem ?? null), null, 2)}\n`);
    else if (problem === undefined) io.stdout.write(terminalText(verifyReport(result, reportStyle(io))));
    io.end(exitCode);
  } finally {
    await node.dispatcher?.close();
  }
}
