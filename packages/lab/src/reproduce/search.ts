import { type Assessment, type Document, type Finding, fingerprintOf } from 'aisbf-check';
import { checksThatShow } from 'aisbf-check/runs';
import type { Lab } from '../lab.js';
import type { EngineName, LabOptions, NodeKindName } from '../lab-options.js';
import { omitUndefined } from '../omit-undefined.js';
import { checkLab } from '../score/diagnose-lab.js';
import { StandingLab } from '../score/standing-lab.js';
import { type Candidate, candidatesFor, type Wanted } from './candidates.js';
import { findingsOf } from './findings-of.js';
import { differencesOf, type Likeness, likenessOf } from './likeness.js';
import type { RecordedShape } from './recorded-shape.js';

export interface SearchOptions {
  readonly engine: EngineName;
  readonly nodeKind: NodeKindName;
  /** No further fault is tried after so many milliseconds. */
  readonly withinMs: number;
  /** False: faults are looked for by what fails and where alone, not by the findings' names. Default true. */
  readonly byFinding?: boolean;
}

/** Faults that were injected together, and what came of them. */
export interface Trial {
  /** `ID[:TARGET]` each. */
  readonly faults: readonly string[];
  readonly likeness: Likeness;
  /** Whether the lab leads to the findings of the record, with the same suspects, and to no other. */
  readonly findsTheSame: boolean;
  readonly found: readonly string[];
  /** Ids of the only checks that are needed to find it, where these were tried. */
  readonly checks?: readonly string[];
  /** Why it could not be tried; undefined where it was. */
  readonly failed?: string;
}

export interface Search {
  /** Undefined where no fault fails as the record does. */
  readonly best: Trial | undefined;
  /** In the order in which they were tried. */
  readonly trials: readonly Trial[];
}

/** Warnings come and go with the machine: they count where there is nothing else. */
function mainFindings({ findings }: Document): readonly Finding[] {
  const errors = findings.filter(({ severity, waived }) => severity !== 'warning' && waived === null);
  return errors.length > 0 ? errors : findings;
}

const signatureOf = (document: Document): string => mainFindings(document).map(fingerprintOf).toSorted().join('\n');

function wantedOf({ view, document }: Assessment, byFinding: boolean): Wanted {
  const findings = mainFindings(document);
  return {
    ...(byFinding ? { findings } : {}),
    // What the record alone could not tell apart is tried in each place.
    suspects: findings.flatMap(({ culprits, rivals }) => [culprits, ...rivals]),
    failures: differencesOf(view).map(({ id, code }) => `${id.split('/')[0]} ${code}`),
  };
}

/** The fewest checks that show the first finding, if they lead to it in this lab. */
async function neededChecks(
  lab: Lab,
  { view, document }: Pick<Assessment, 'view' | 'document'>,
  observeMs?: number,
): Promise<readonly string[] | undefined> {
  const [finding] = document.findings;
  const checks = finding && checksThatShow(view, finding);
  if (finding === undefined || checks === undefined) return undefined;
  const again = await findingsOf(lab, checks, observeMs);
  return again.some((one) => fingerprintOf(one) === fingerprintOf(finding)) ? checks : undefined;
}

/** Whether a node may have come and gone: only that takes longer to see than the checks take. */
const needsObservation = ({ view }: Assessment): boolean => differencesOf(view).some(({ id }) => id.startsWith('node-health/'));

const faultName = ({ fault, target }: Candidate): string => (target === '' ? fault.id : `${fault.id}:${target}`);

/** Injects faults one after the other, looks, and reverts them. */
async function tryOn(lab: Lab, candidates: readonly Candidate[], recorded: Assessment): Promise<Trial> {
  const faults = candidates.map(faultName);
  const injected = candidates.map(({ fault, target }) => fault.on(lab, target));
  const nothing = { same: 0, of: differencesOf(recorded.view).length, more: 0, share: 0 };
  let trial: Trial = { faults, likeness: nothing, findsTheSame: false, found: [] };
  try {
    for (const fault of injected) await fault.inject();
    const observeMs = needsObservation(recorded) ? undefined : 0;
    const { view, document } = await checkLab(lab, { observeMs });
    const findsTheSame = signatureOf(document) === signatureOf(recorded.document);
    const checks = findsTheSame ? await neededChecks(lab, { view, document }, observeMs) : undefined;
    trial = {
      faults,
      likeness: likenessOf(recorded.view, view),
      findsTheSame,
      found: document.findings.map(({ title }) => title),
      ...omitUndefined({ checks }),
    };
  } catch (error) {
    trial = { ...trial, failed: error instanceof Error ? error.message : String(error) };
  }
  for (const fault of injected.toReversed()) {
    // Whoever cannot be reverted leaves a lab that is not sound, and the next one is a new lab.
    await fault.revert().catch(() => undefined);
  }
  return trial;
}

/** The one that is most like the record: the same findings before the same failures. Of equals the first, which was the likeliest. */
const mostAlike = (trials: readonly Trial[]): Trial | undefined =>
  trials
    .filter(({ findsTheSame, likeness }) => findsTheSame || likeness.share > 0)
    .toSorted((a, b) => Number(b.findsTheSame) - Number(a.findsTheSame) || b.likeness.share - a.likeness.share)[0];

/** From this share on, a lab with the same findings needs no comparison with another fault. */
const ALIKE = 0.8;

const isFound = ({ findsTheSame, likeness }: Trial): boolean => findsTheSame && likeness.share >= ALIKE;

/**
 * Looks for the faults that make a lab fail as a recorded cluster did: the likeliest first, then a second one beside the best for what that leaves open.
 *
 * @param onTrial told of each trial when it ends
 */
export async function searchFaults(
  recorded: Assessment,
  { spec, undeclared, upstreamHeader }: Omit<RecordedShape, 'madeUp'>,
  options: SearchOptions,
  onTrial: (trial: Trial) => void,
): Promise<Search> {
  const { engine, nodeKind, withinMs, byFinding = true } = options;
  const candidates = candidatesFor(wantedOf(recorded, byFinding), spec, { engine, nodeKind });
  const labOptions: LabOptions = { shape: { spec, undeclared }, upstreamHeader, engine, nodeKind };
  await using standing = new StandingLab(labOptions);
  const endsAt = performance.now() + withinMs;
  const trials: Trial[] = [];
  const mostFaults = Math.max(1, mainFindings(recorded.document).length);
  let kept: readonly Candidate[] = [];
  let best: Trial | undefined;
  while (kept.length < mostFaults) {
    const round: { readonly trial: Trial; readonly with: readonly Candidate[] }[] = [];
    for (const candidate of candidates) {
      if (kept.includes(candidate)) continue;
      // Once the findings are the same, only what could be mistaken for it is worth a comparison.
      const isDecided = round.some(({ trial }) => trial.findsTheSame) && !candidate.isLikely;
      if (isDecided || performance.now() > endsAt) break;
      const together = [...kept, candidate];
      const trial = await tryOn(await standing.get(), together, recorded);
      onTrial(trial);
      trials.push(trial);
      round.push({ trial, with: together });
      if (isFound(trial)) return { best: trial, trials };
    }
    const next = mostAlike(round.map(({ trial }) => trial));
    const isBetter = next !== undefined && (next.findsTheSame || next.likeness.share > (best?.likeness.share ?? 0));
    if (!isBetter) break;
    best = next;
    if (best.findsTheSame) break;
    kept = round.find(({ trial }) => trial === next)?.with ?? kept;
  }
  return { best, trials };
}
