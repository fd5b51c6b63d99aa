import type { Symptom } from '../../model/finding.js';
import { SYMPTOM_WORDS } from '../../report/words.js';
import { LAB_NEEDED, type Page } from './page.js';

/** A row of the symptom table in AISBF's troubleshooting playbook. */
interface Row {
  readonly symptom: string;
  readonly layer: string;
  readonly firstCheck: string;
}

/** The likely layer and the first check for each symptom, from AISBF's troubleshooting playbook. */
const PLAYBOOK: Readonly<Record<Symptom, Omit<Row, 'symptom'>>> = {
  'every-other-request-fails': {
    layer: 'load balancer or one AISBF node',
    firstCheck: 'pin requests to each node and compare health',
  },
  'change-not-visible': {
    layer: 'database config',
    firstCheck: 'all nodes use the same MySQL database (host, name, migration level)',
  },
  'stale-or-cross-environment-cache': {
    layer: 'Redis key prefix',
    firstCheck: 'production and staging prefixes differ',
  },
  'token-works-here-not-there': {
    layer: 'user scope or auth config',
    firstCheck: 'username, token scope, route prefix',
  },
};

const PLAYBOOK_ORDER = [
  'every-other-request-fails',
  'change-not-visible',
  'stale-or-cross-environment-cache',
  'token-works-here-not-there',
] as const;

/** The rows of the playbook's symptom table, in its order. */
export const symptomRows: readonly (Row & { readonly id: Symptom })[] = PLAYBOOK_ORDER.map((id) => ({
  id,
  symptom: SYMPTOM_WORDS[id],
  ...PLAYBOOK[id],
}));

/** The ids of the main findings (root causes that the diagnosis reports) for each symptom, the most frequent first. */
const MAIN_FINDINGS: Readonly<Record<Symptom, readonly string[]>> = {
  'every-other-request-fails': [
    'node-unreachable',
    'node-completions-fail',
    'node-requests-hang',
    'balancer-keeps-dead-node',
    'balancer-cannot-reach-node',
  ],
  'change-not-visible': [
    'node-on-another-database',
    'no-node-uses-the-database',
    'node-stale-user-config',
    'node-config-differs',
    'schema-behind',
  ],
  'stale-or-cross-environment-cache': [
    'prefix-shared-with-environment',
    'response-prefix-is-default',
    'node-uses-another-cache',
    'no-node-uses-the-cache',
    'cache-ttl-too-long',
  ],
  'token-works-here-not-there': [
    'token-lacks-scope',
    'wrong-route-prefix',
    'username-differs',
    'node-lacks-global-token',
    'balancer-drops-authorization',
  ],
};

const omittedNote = (count: number, where: string): string => (count <= 0 ? '' : ` ${count} more: ${where}.`);

const bullets = (pages: readonly Page[]): string => pages.map(({ id, layer, summary }) => `- \`${id}\` (${layer}): ${summary}`).join('\n');

/**
 * Builds an `explain` page for each symptom, with the playbook's advice, the main findings, and lab faults that reproduce the symptom.
 * @param pages the other pages, from which the findings and faults are taken
 */
export function symptomPages(pages: readonly Page[]): readonly Page[] {
  return symptomRows.map(({ id, symptom, layer, firstCheck }) => {
    const pagesOfSymptom = pages.filter((page) => page.symptom === symptom);
    const faults = pagesOfSymptom.filter(({ kind }) => kind === 'fault');
    const findings = pagesOfSymptom.filter(({ kind }) => kind === 'finding');
    const mainFindings = MAIN_FINDINGS[id]
      .map((findingId) => findings.find((page) => page.id === findingId))
      .filter((page) => page !== undefined);
    const moreFindings = omittedNote(findings.length - mainFindings.length, '`aisbf-check explain` lists them below this symptom');
    const text = [
      `# ${symptom}`,
      `Likely layer: ${layer}. First check: ${firstCheck}.`,
      '## Find the cause',
      '    aisbf-check diagnose',
      '## Findings to think of first',
      bullets(mainFindings),
      `\`aisbf-check explain ID\` prints the page of one.${moreFindings}`,
      '## Reproduce it locally',
      `    aisbf-check lab --fault ${faults[0]?.id} -- aisbf-check diagnose`,
      LAB_NEEDED,
      'Faults that show it:',
      faults.map((fault) => `- \`${fault.id}\`: ${fault.summary}`).join('\n'),
    ].join('\n\n');
    return { id, kind: 'symptom', summary: `Likely layer: ${layer}. First check: ${firstCheck}.`, symptom, text };
  });
}
