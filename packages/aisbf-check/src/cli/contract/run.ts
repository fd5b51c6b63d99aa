import type { Node } from 'fake-aisbf/conformance';
import { behaviours, knownReleases, type Likeness, likest, look, type Release, type Sight, steadied } from 'fake-aisbf/conformance';
import { Redactor } from '../../record/redact.js';
import { movingLine } from '../../report/progress.js';
import { terminalText } from '../../report/terminal-text.js';
import { type Io, reportStyle } from '../process/io.js';
import { findAccessProblem } from './access-problem.js';
import { type VerifyResult, verifyReport } from './report.js';
import { targetNodeOf, type VerifyOptions } from './target-node.js';

/** A node matches a release only if more than this share of the compared behaviours are equal. */
const MIN_MATCH_RATIO = 0.5;

/** Returns the best matching release and all that are tied with it. `same` of `of` behaviours are equal, and `facts` counts differences. */
function bestMatches(ranking: readonly Likeness[]): readonly Likeness[] {
  const [best] = ranking;
  if (best === undefined || best.same <= best.of * MIN_MATCH_RATIO) return [];
  return ranking.filter(({ facts, same }) => facts === best.facts && same === best.same);
}

/** Returns 0 if the node equals a release in every behaviour, 1 if it differs, and 2 if a behaviour could not be observed. */
function exitCodeOf(best: Likeness | undefined, observations: readonly Sight[]): 0 | 1 | 2 {
  if (best === undefined || best.of === 0) return 2;
  if (best.departures.length > 0) return 1;
  return observations.some(({ gap }) => gap !== undefined && gap !== 'needs-user') ? 2 : 0;
}

function documentOf({ url, order, like, sights }: VerifyResult, exitCode: number, problem: string | null): object {
  const [best] = order;
  return {
    version: 1,
    url,
    problem,
    like: like.map(({ name }) => name),
    same: best?.same ?? 0,
    of: best?.of ?? 0,
    departures: best?.departures ?? [],
    notSeen: sights.filter(({ seen }) => seen === undefined).map(({ id, gap, why }) => ({ id, gap, why })),
    releases: order.map(({ name, same, of }) => ({ name, same, of })),
    exitCode,
  };
}

/** Probes every behaviour once, then repeats those that differ from the best match, to see whether the difference is stable. */
async function probeBehaviours(node: Node, releases: readonly Release[], io: Io): Promise<readonly Sight[]> {
  const progress = movingLine(io.stderr);
  let sent = 0;
  const firstPass = await look(node, behaviours, ({ title }) => {
    sent += 1;
    progress.show(`sent ${sent} of ${behaviours.length} · ${title}`);
  });
  // Nothing is repeated if the server matches no release (it is not a node) or has stopped responding.
  const [best] = firstPass.some(({ gap }) => gap === 'given-up') ? [] : bestMatches(likest(releases, firstPass));
  const differingIds = best?.departures.map(({ id }) => id) ?? [];
  if (differingIds.length > 0) progress.show(`repeating ${differingIds.length} that differ`);
  const observations = await steadied(node, behaviours, firstPass, new Set(differingIds));
  progress.clear();
  // A response that differs from every release is printed, and may quote a provider's URL or key.
  const redactor = new Redactor();
  return observations.map((observation) => ({ ...observation, seen: observation.seen && redactor.text(observation.seen) }));
}

/** Sends a node every probe that has no side effects, and prints which AISBF release it behaves like. */
export async function verifyContract(options: VerifyOptions, io: Io): Promise<void> {
  const node = await targetNodeOf(options, io.env);
  try {
    const releases = knownReleases();
    const problem = await findAccessProblem(node, releases);
    const sights = problem === undefined ? await probeBehaviours(node, releases, io) : [];
    const order = problem === undefined ? likest(releases, sights) : [];
    const result: VerifyResult = { url: node.url, releases, order, like: bestMatches(order), sights };
    const exitCode = exitCodeOf(order[0], sights);
    if (problem !== undefined) io.stderr.write(`${problem}\n`);
    if (options.json) io.stdout.write(`${JSON.stringify(documentOf(result, exitCode, problem ?? null), null, 2)}\n`);
    else if (problem === undefined) io.stdout.write(terminalText(verifyReport(result, reportStyle(io))));
    io.end(exitCode);
  } finally {
    await node.dispatcher?.close();
  }
}
