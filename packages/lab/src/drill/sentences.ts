import { durationText, plural } from 'aisbf-check/commands';
import { groupBy, uniq } from 'es-toolkit';
import { type DrillCell, type DrillReport, testsOf } from './report.js';

const MIN_SHOWN_MS = 2000;
const MAX_SPECS_NAMED = 3;
const FAILURE_WORDS = {
  'no-answer': 'no answer',
  expectation: 'wrong answer',
  error: 'error',
} as const;

export function cellText({
  status,
  failure = 'error',
  httpStatus = 0,
  streamed,
  servedBy = [],
  latencyMs = 0,
  required,
  measuredWith,
}: DrillCell): string {
  if (measuredWith !== undefined) return '(✓)';
  if (status === 'unknown') return '? no result';
  if (status === 'fail')
    return `✗${required ? '!' : ''} ${streamed ? 'streams ' : ''}${httpStatus >= 400 ? httpStatus : FAILURE_WORDS[failure]}`;
  const providers = uniq(servedBy.map((member) => member.split('/')[0])).join(',');
  return ['✓', providers, latencyMs < MIN_SHOWN_MS ? '' : `${Math.round(latencyMs / 1000)} s`].filter(Boolean).join(' ');
}

/** Says what the ticks of the table do not show. */
export function limitSentences({ rows, lab }: DrillReport): readonly string[] {
  const cells = rows.flatMap((row) => row.cells);
  const servers = uniq(cells.flatMap(({ servedBy = [] }) => servedBy)).sort();
  const sentences: string[] = [];
  if (servers.length > 0) {
    sentences.push(
      `Not measured: whether your real ${servers.join(', ')} would answer. The lab's fake ones did, so a spare that is dead today gets a ✓.`,
    );
  }
  if (cells.some(({ measuredWith }) => measuredWith !== undefined)) {
    sentences.push('(✓) was not sent: another spec of its route passed. Add redis to its survives to send it, which takes minutes.');
  }
  if (lab.nodeKind === 'fake' && cells.length > 0) {
    sentences.push(
      'Not measured: times. Released nodes need seconds to fail over, and up to a minute for a chat without Redis (--node-kind real).',
    );
  }
  return sentences;
}

/** One sentence for each cause, with those that fail the drill first. */
export function failureSentences({ rows }: DrillReport): readonly string[] {
  const unhealthy = rows
    .filter(({ healthy }) => healthy.status !== 'pass')
    .map(({ label, healthy }) => `${label} ${healthy.status === 'fail' ? 'fails' : 'has no result'} without any outage: ${healthy.reason}`);
  const causes = rows.flatMap(({ label, cells }) => {
    const failed = cells.filter(({ status }) => status !== 'pass');
    return Object.entries(groupBy(failed, ({ advice, reason }) => advice ?? reason)).map(([cause, group]) => ({
      label,
      text: `${group.map(({ outage, node }) => `"${outage}"${node === undefined ? '' : ` on ${node}`}`).join(', ')}: ${cause}`,
      required: group.some(({ required }) => required),
      hasFailed: group.some(({ status }) => status === 'fail'),
    }));
  });
  const sorted = causes.toSorted((left, right) => Number(right.required) - Number(left.required));
  const sentences = Object.entries(groupBy(sorted, ({ text }) => text)).map(([text, group]) => {
    const labels = group.map(({ label }) => label).join(', ');
    if (!group.some(({ hasFailed }) => hasFailed)) return `No result for ${labels} with ${text}`;
    return `${labels} ${group.length === 1 ? 'does' : 'do'} not survive ${text}`;
  });
  return [...unhealthy, ...sentences];
}

export function symptomSentences({ symptoms }: DrillReport): readonly string[] {
  if (symptoms.length === 0) return [];
  const lines = symptoms.map(({ symptom, noticedBy, notTried }) => {
    if (notTried !== undefined) return `? Not tried: ${symptom} (${notTried}).`;
    if (noticedBy.length === 0) return `✗ None fails when ${symptom}: see examples/pull-request/specs/shop.yaml.`;
    const more = noticedBy.length > MAX_SPECS_NAMED ? ` and ${noticedBy.length - MAX_SPECS_NAMED} more` : '';
    return `✓ When ${symptom}: "${noticedBy.slice(0, MAX_SPECS_NAMED).join('", "')}"${more}.`;
  });
  const noticed = symptoms.filter(({ noticedBy }) => noticedBy.length > 0).length;
  return [`Your specs notice ${noticed} of the playbook's ${symptoms.length} failures.`, ...lines];
}

/** The command of each failed cell, below a shell comment that names the cells. */
export function commandLines({ rows }: DrillReport): readonly string[] {
  const failed = rows.flatMap((row) =>
    testsOf(row).flatMap(({ command, outage }) => (command === undefined ? [] : [{ command, outage, row }])),
  );
  return Object.entries(groupBy(failed, ({ command }) => command)).flatMap(([command, cells]) => [
    `# ${cells[0]?.outage}: ${cells.map(({ row }) => row.label).join(', ')}`,
    command,
  ]);
}

export function verdictSentence({ rows, exitCode }: DrillReport): string {
  const required = rows.flatMap(({ cells }) => cells).filter((cell) => cell.required);
  const met = required.filter(({ status }) => status === 'pass').length;
  const healthy = rows.filter((row) => row.healthy.status === 'pass').length;
  const requirements =
    required.length === 0 ? 'no outage is required (add survives:)' : `${met} of ${plural(required.length, 'required test')} passed`;
  const legend = required.some(({ status }) => status === 'fail') ? ' (✗! marks the failed ones)' : '';
  return `${['PASS', 'FAIL', 'INCONCLUSIVE'][exitCode]}  ${healthy} of ${rows.length} routes and specs passed without an outage; ${requirements}${legend}.`;
}

export function labSentence({ lab, durationMs }: DrillReport): string {
  const nodes = lab.nodeKind === 'real' ? `${plural(lab.nodes, 'released node')} of` : `${plural(lab.nodes, 'fake node')} like`;
  return `${nodes} AISBF ${lab.release} · fake providers · the lab's balancer, not yours · time limits not applied · ${durationText(durationMs)}`;
}
