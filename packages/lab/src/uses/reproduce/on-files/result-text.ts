import { shellQuote } from 'aisbf-check/commands';
import type { RunView } from 'aisbf-check/runs';
import type { EngineName } from '../../../model/lab-options.js';
import { ignoredSettingLines } from '../../../team-files/aisbf-config/ignored-settings.js';
import { describeNodeRoutes } from '../node-routes.js';
import { describeMatch, findingRows, lostToolsLines, MAX_LISTED, rows, startCommand } from '../result-text.js';
import { isSpecCase } from '../spec-failures.js';
import { testCommand } from '../test-file.js';
import { callRows } from './call-text.js';
import { areFilesCleared, checkNotes, noTestLines } from './check-text.js';
import { recordedLines } from './recorded-text.js';
import type { SearchOnFiles } from './reproduce-on-files.js';
import { failureLines } from './run-spec.js';
import { visibleEditLines } from './visible-edits.js';

const WHAT_A_LAB_LACKS =
  "the cause may still be in your files. The lab lacks your applications' traffic, your stored data, your network and real models";

export const EXPORT_ADVICE =
  'an export has no texts of specs, and other names than your files, so --config needs the run record. Please name the record that it was exported from, or omit --config';

function whyNotReproduced({ best, test, isExport, checks, needKeys }: SearchOnFiles): string {
  if (isExport) return EXPORT_ADVICE;
  if (best === undefined) return 'the record has no failed spec or check that a lab can run. Please write a spec, or omit --config';
  const { failed } = best.trial;
  if (failed !== undefined) return `the specs could not run in the lab. ${failed.replaceAll(/\s*\n\s*/g, ' ')}`;
  if (test !== undefined || needKeys.length > 0) return "the lab's failures match the record only in part";
  if (best.view === undefined)
    return areFilesCleared(checks) ? 'your files are not the cause' : 'a lab of your files does not have the recorded finding';
  const hasFailures = best.view?.cases.some(({ result }) => result.status === 'fail');
  return hasFailures ? 'the specs fail in the lab, but not as in the record' : 'the lab did not show the recorded failure';
}

function failureRows({ best, missing }: SearchOnFiles, view: RunView): readonly string[] {
  const inLab = (best?.view?.cases ?? []).filter(isSpecCase);
  return [...rows('recorded', recordedLines(view, missing), MAX_LISTED), ...rows('in the lab', failureLines(inLab), MAX_LISTED)];
}

function notes({ best, otherNodes, unscripted, spec, nodeKind, checks }: SearchOnFiles): readonly string[] {
  if (best === undefined) return [];
  const ofOtherNodes = otherNodes.map((node) => `"${node}" ran other rotations than these files have. Please add --config ${node}=DIR`);
  const mayDiffer = best.trial.likeness.more > 0 && otherNodes.length === 0;
  const ofPassingNodes = mayDiffer
    ? ['tests that passed in the record fail here. If nodes have other files, please add --config NODE=DIR']
    : [];
  const mayBeFiles = best.trial.outcome === 'not-reproduced' && !(best.view === undefined && areFilesCleared(checks));
  return [
    ...ignoredSettingLines(spec, nodeKind),
    ...unscripted.map((name) => `the lab cannot make up a right answer for "${name}". Please add one under "script" in regression.json`),
    ...checkNotes(checks, spec),
    ...(mayBeFiles ? [...ofOtherNodes, ...ofPassingNodes, WHAT_A_LAB_LACKS] : []),
  ];
}

const keyLine = (spec: string): string =>
  `"${spec}": a provider rejects its API key, and a lab never has your keys. Please replace the key, and verify that on the cluster with aisbf-check replay`;

/** Says for each spec and finding without a test why it has none. */
export const whyNoTest = ({ needKeys, checks }: SearchOnFiles): readonly string[] => [...needKeys.map(keyLine), ...noTestLines(checks)];

/** The record and the options that the command was given. */
interface Invocation {
  readonly record: string;
  readonly view: RunView;
  readonly config: readonly string[];
  readonly engine: EngineName;
  readonly python?: string;
  readonly verify: string;
}

export function onFilesLines(search: SearchOnFiles, { record, view, config, verify, ...lab }: Invocation): readonly string[] {
  const { best, test, nodeKind, edits, needKeys } = search;
  const testComment = edits.length === 0 ? '   # runs on your files as they are now' : '';
  const isOnlyKey = test === undefined && needKeys.length > 0;
  const folders = config.map((folder) => `--config ${shellQuote(folder)}`).join(' ');
  const withoutFiles = `aisbf-check reproduce ${shellQuote(record)}   # without --config, it looks for a cause outside your files`;
  const outcome = best?.trial.outcome ?? 'not-reproduced';
  const headlines = {
    reproduced: 'REPRODUCED with your files',
    replayed: 'REPLAYED with your files and the recorded responses',
    'not-reproduced': `NOT REPRODUCED: ${whyNotReproduced(search)}`,
  };
  const causes = {
    reproduced: best === undefined ? [] : lostToolsLines(best),
    replayed: isOnlyKey
      ? ['a provider rejects its API key']
      : ['not known. It may be the provider, the choice of model, or a setting of the nodes'],
    'not-reproduced': [],
  };
  return [
    headlines[outcome],
    ...rows('cause', causes[outcome]),
    ...rows('routes', search.isExport ? [] : describeNodeRoutes(search.spec)),
    ...(best?.calls === undefined ? [] : callRows(best.calls)),
    ...(best === undefined ? [] : [...rows('matches', [describeMatch(best.trial)]), ...findingRows(best.trial)]),
    ...failureRows(search, view),
    ...rows('no test', whyNoTest(search)),
    ...rows('warning', search.warnings),
    ...rows('note', notes(search)),
    ...rows('try', outcome === 'not-reproduced' ? [withoutFiles] : []),
    ...rows('start it', test === undefined ? [] : [`${startCommand(test, { ...lab, nodeKind })} ${folders}   # for your own application`]),
    ...rows('test it', test === undefined ? [] : [testCommand(test) + testComment, ...visibleEditLines(edits)]),
    ...rows('verify', [`${verify}   # on the cluster, after the repair`]),
  ];
}
