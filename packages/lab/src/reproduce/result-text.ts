import { join } from 'node:path';
import { plural } from 'aisbf-check/commands';
import { escapeControls } from 'aisbf-check/runs';
import { describeNodeRoutes } from './node-routes.js';
import type { Search } from './search.js';
import type { ReproductionTrial } from './trial.js';

/** Similarity to the record runs from 0 to 1. A trial counts as an alternative if it is within this distance of the best trial. */
const SIMILARITY_TOLERANCE = 0.05;

export const trialName = ({ faults }: ReproductionTrial): string => faults.join(' with ') || 'the recorded routes, without a fault';

function describeMatch({ likeness }: ReproductionTrial): string {
  return `${likeness.same} of ${likeness.of} failures${likeness.more === 0 ? '' : `, and ${likeness.more} that the record does not have`}`;
}

export function trialLine(trial: ReproductionTrial): string {
  if (trial.failed !== undefined) return `${trialName(trial)}: not tried: ${trial.failed}`;
  return `${trialName(trial)}: ${describeMatch(trial)}${trial.findsTheSame ? '; the same finding' : ''}`;
}

function bestLines(best: ReproductionTrial, { trials, spec }: Search, folder: string): readonly string[] {
  const minSimilarity = best.likeness.share - SIMILARITY_TOLERANCE;
  const alternative = trials.find((trial) => trial !== best && trial.findsTheSame && trial.likeness.share >= minSimilarity);
  const needsNothing = best.faults.length === 0 && spec.nodeRoutes === undefined;
  return [
    `${best.faults.length === 0 ? 'SHOWN BY' : 'FAULT'}  ${trialName(best)}`,
    ...describeNodeRoutes(spec).map((line) => `  routes       ${line}`),
    ...(needsNothing ? ['  routes       the same on all nodes: the spec contradicts them, or needs data that the lab lacks'] : []),
    `  reproduces   ${describeMatch(best)}`,
    `  finding      ${best.findsTheSame ? 'the same as in the record' : `another one: ${best.found.join('; ') || 'none'}`}`,
    ...(alternative === undefined ? [] : [`  or           ${trialLine(alternative)}`]),
    `  start it     aisbf-check lab --from ${folder}`,
    `  test it      npx vitest run ${join(folder, 'repro.test.ts')}`,
  ];
}

function searchLines(search: Search, folder: string): readonly string[] {
  const { best, trials, untried } = search;
  const timeOut = untried === 0 ? [] : [`The time ran out with ${plural(untried, 'fault')} still to try. Please raise --within.`];
  if (best !== undefined) return [...bestLines(best, search, folder), ...timeOut];
  if (untried > 0) return timeOut;
  const failure = trials.find(({ faults }) => faults.length === 0)?.failed;
  if (failure !== undefined) return `The record's specs and checks could not run in the lab: ${failure}`.split('\n');
  return ['No lab fault reproduces this record. `aisbf-check lab --from RECORD` starts a healthy cluster of its shape.'];
}

/** @param search is undefined if the record has no failure that a lab could show */
export const resultText = (search: Search | undefined, leftOut: readonly string[], folder: string): string =>
  [
    ...(search === undefined ? ['No lab was started: the record has no failure that a lab can show.'] : searchLines(search, folder)),
    ...leftOut,
  ]
    .map((line) => `${escapeControls(line)}\n`)
    .join('');
