import { casesOfCheck, dataString, dataStrings, failedWith, isPassedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { makeClaim } from '../claims/make-claim.js';
import { scanKeysCommand } from '../phrases/follow-up.js';
import { joinAllNames } from '../phrases/suspect-names.js';
import type { Rule } from '../rule.js';

// Two environments that keep the default prefix in one Redis share their responses.

/** True if chats have shown that no node stores its responses under the declared prefix. */
function isDeclaredPrefixUnused(view: RunView): boolean {
  const writes = casesOfCheck(view, 'shared-cache').filter(({ test }) => test.part === 'write');
  return !writes.some(isPassedCase) && writes.some((write) => failedWith(write, 'key-nowhere', 'key-elsewhere'));
}

/**
 * True if a chat sent to the neighbour has shown whether the neighbour writes under our prefix. Such writes have their own finding.
 * The reason `nowhere` means that the response to that chat was found under no prefix.
 */
const isProbed = (view: RunView, neighbour: string): boolean =>
  casesOfCheck(view, 'prefix-isolation').some(
    (judged) =>
      judged.test.part === neighbour &&
      (isPassedCase(judged) ||
        failedWith(judged, 'writes-into-ours') ||
        ['nowhere', 'state-unmeasured'].includes(dataString(judged, 'because') ?? '')),
  );

/** Warns if this cluster has the default response prefix, and another environment in the same Redis may have it too. */
export const defaultResponsePrefix: Rule = {
  id: 'default-response-prefix',
  propose(view) {
    const keyScan = casesOfCheck(view, 'prefix-isolation').find(({ test }) => test.part === 'strays');
    if (keyScan === undefined || isDeclaredPrefixUnused(view)) return [];
    const neighbours = dataStrings(keyScan, 'possibleSharers').filter((name) => !isProbed(view, name));
    const prefixOfOurNode = dataString(keyScan, 'prefix');
    const undeclaredPrefixes = dataStrings(keyScan, 'undeclaredSharers').filter((prefix) => prefix !== prefixOfOurNode);
    if (neighbours.length === 0 && undeclaredPrefixes.length === 0) return [];
    const prefix = view.ctx.contract.defaultResponsePrefix;
    const [neighbour = 'the other environment'] = neighbours;
    const hasProbe = view.ctx.cluster.neighbours.some(({ name, probe }) => name === neighbour && probe !== undefined);
    const claim = makeClaim('default-response-prefix', {
      finding: { id: 'response-prefix-may-be-shared', variant: hasProbe ? 'has-probe' : undefined, values: { prefix, neighbour } },
      suspects: [{ factor: 'setting', level: 'response_cache.redis_key_prefix' }],
      facts: [
        `the response prefix of this cluster is the default, ${prefix}; another cache prefix does not change it`,
        ...(neighbours.length > 0 ? [`no response prefix is declared or seen for ${joinAllNames(neighbours)}`] : []),
        ...(undeclaredPrefixes.length > 0
          ? [`keys under ${joinAllNames(undeclaredPrefixes)} show an undeclared environment; no response prefix is seen for it`]
          : []),
      ],
      next: scanKeysCommand(view, `${prefix}*`),
      explains: [],
    });
    return [{ ...claim, standsAlone: true }];
  },
};
