import { shellQuote } from 'aisbf-check/commands';
import { uniq } from 'es-toolkit';
import { hasFewOthers, hasMostFailures } from '../likeness.js';
import { describeNodeRoutes } from '../node-routes.js';
import { describeMatch, describeResponse, findingRows, lostToolsLines, rows } from '../result-text.js';
import type { SearchOnFiles } from './reproduce-on-files.js';

function whyNotReproduced({ best, otherNodes, test }: SearchOnFiles): string {
  if (best === undefined) return 'the record has no failed spec to run on your files. Please write one, or omit --config';
  const { failed, likeness } = best.trial;
  if (failed !== undefined) return `the specs could not run in the lab: ${failed.replaceAll(/\s*\n\s*/g, ' ')}`;
  if (test !== undefined) return 'your files give only some of the findings';
  if (hasMostFailures(likeness) && hasFewOthers(likeness)) return 'the cause is not in your files, but in what the providers returned';
  if (otherNodes.length > 0)
    return `the cause is not in these files, but ${otherNodes.join(', ')} ran other rotations. Please add --config NODE=DIR, or deploy these files`;
  const hasFailures = best.view?.cells.some(({ verdict }) => verdict.status === 'fail');
  return hasFailures ? 'the specs fail on your files, but not as in the record' : 'the cause is not in your files: the specs pass on them';
}

export function onFilesLines(search: SearchOnFiles, verify: string): readonly string[] {
  const { best, providers, test } = search;
  const outcome = best?.trial.outcome ?? 'not-reproduced';
  const headlines = {
    reproduced: 'REPRODUCED with your files',
    replayed: 'REPLAYED with your files and the recorded responses',
    'not-reproduced': `NOT REPRODUCED: ${whyNotReproduced(search)}`,
  };
  const causes = {
    reproduced: best === undefined ? [] : lostToolsLines(best),
    replayed: ['your files choose the model below; if that choice is right, the cause is not in them'],
    'not-reproduced': [],
  };
  const replays = uniq(providers.map(({ provider, model, response }) => `${provider}/${model} ${describeResponse(response)}`));
  return [
    headlines[outcome],
    ...rows('cause', causes[outcome]),
    ...rows('routes', describeNodeRoutes(search.spec)),
    ...rows('replays', replays),
    ...rows('assumes', test === undefined ? [] : [`${replays.length === 0 ? 'all' : 'other'} models return what the specs expect`]),
    ...(best === undefined ? [] : [...rows('matches', [describeMatch(best.trial)]), ...findingRows(best.trial)]),
    ...rows('test it', test === undefined ? [] : [`npx vitest run ${shellQuote(test)}   # fails until the files are repaired`]),
    ...rows('verify', [`${verify}   # on the cluster, after the repair`]),
  ];
}
