import { durationText, plural } from 'aisbf-check/commands';
import { difference, groupBy, uniq } from 'es-toolkit';
import { stubNote } from '../../components/providers/provider-types.js';
import { type DrillCell, type DrillReport, type DrillRow, NO_OUTAGE, testsOf } from './report.js';
import { quote } from './show-command.js';
import { isOwnResult, measuredRows, shortList } from './table.js';

/** The tests that do not pass for one reason. */
export interface Problem {
  /** Names the rows and outages. */
  readonly heading: string;
  readonly cause: string;
  /** It shows the first of the tests. */
  readonly command: string | undefined;
}

interface Test {
  readonly row: DrillRow;
  readonly cell: DrillCell;
}

function headingOf(tests: readonly Test[]): string {
  const places = Object.values(groupBy(tests, ({ row }) => `row ${row.name}`)).map((ofRow) => {
    const outages = ofRow.map(({ cell: { outage, node } }) => (node === undefined ? outage : `${outage} on ${node}`));
    return `${ofRow[0]?.row.label} (${outages.includes(NO_OUTAGE) ? 'without any outage' : shortList(outages)})`;
  });
  return `${tests.some(({ cell }) => cell.status === 'fail') ? '✗' : '?'} ${shortList(places)}`;
}

/** Groups the tests that do not pass by their cause, failures first. Those that could reach a stub are left to {@link stubSentences}. */
export function problemsOf(report: DrillReport, { required }: { readonly required: boolean }): readonly Problem[] {
  const tests = report.rows
    .flatMap((row) => testsOf(row).map((cell): Test => ({ row, cell })))
    .filter(({ cell }) => cell.status !== 'pass' && cell.standIns === undefined && cell.required === required)
    .filter(({ row, cell }) => required || isOwnResult(report, row, cell))
    .toSorted((left, right) => Number(right.cell.status === 'fail') - Number(left.cell.status === 'fail'));
  const causeOf = ({ cell }: Test): string => cell.advice ?? cell.reason;
  return Object.values(groupBy(tests, (test) => `${test.cell.status} ${causeOf(test)}`)).flatMap((group) =>
    group.slice(0, 1).map((first) => ({ heading: headingOf(group), cause: causeOf(first), command: first.cell.command })),
  );
}

/** Says for each stub which rows have no result, or that the user has accepted it. */
export function stubSentences({ standIns: stubs, rows }: DrillReport): readonly string[] {
  return stubs.flatMap((stub) => {
    const { provider, isAccepted } = stub;
    if (isAccepted) return [`These results depend on --assume ${quote(provider)}. ${stubNote(stub)}`];
    const labels = rows.filter(({ healthy }) => healthy.standIns?.includes(provider)).map(({ label }) => label);
    if (labels.length === 0) return [];
    return [`? No result for ${shortList(labels)}. ${stubNote(stub)} To accept that, add --assume ${quote(provider)}.`];
  });
}

/** Says that a row works in its own mode only. */
export function otherModeNotes({ label, otherMode }: DrillRow): readonly string[] {
  if (otherMode === undefined) return [];
  const { streamed, reason, httpStatus = 0 } = otherMode;
  const why = httpStatus >= 400 ? `status ${httpStatus}` : reason;
  return [`✗ ${label} fails ${streamed ? 'as a stream' : 'as a plain chat'} without any outage (${why}).`];
}

/** Returns the notes that the report does not show in a more prominent place. */
export function otherNotes({ notes, standIns: stubs, rows }: DrillReport): readonly string[] {
  const said = stubs.filter(({ provider, isAccepted }) => isAccepted || rows.some(({ healthy }) => healthy.standIns?.includes(provider)));
  return difference(notes, [...said.map(stubNote), ...rows.flatMap(otherModeNotes)]);
}

/** Says what the table leaves out, and what its ticks do not show. */
export function limitSentences(report: DrillReport): readonly string[] {
  const rows = measuredRows(report);
  const cells = rows.flatMap((row) => row.cells);
  const hidden = rows.filter((row) => !row.cells.some((cell) => isOwnResult(report, row, cell))).length;
  const notSent = rows.filter((row) => row.cells.some(({ measuredWith }) => measuredWith !== undefined)).map(({ label }) => label);
  const sentences: readonly (readonly [boolean, string])[] = [
    [cells.some(({ required, status }) => required && status === 'fail'), '✗! blocks the change.'],
    [hidden > 0, `Not shown: ${plural(hidden, 'spec')} with the same results as ${hidden === 1 ? 'its route' : 'their routes'}.`],
    [
      cells.some(({ servedBy }) => servedBy !== undefined),
      "Not measured: whether your real providers would answer. The lab's fake ones did, so a spare that is dead today gets a ✓.",
    ],
    [
      notSent.length > 0,
      `Not sent without Redis, because another spec of the route passed: ${shortList(notSent)}. To send it, give it survives: [redis].`,
    ],
    [
      report.lab.nodeKind === 'fake' && cells.length > 0,
      'Not measured: response times. Released nodes need seconds to fail over, and up to a minute for a chat without Redis (--node-kind real).',
    ],
  ];
  return sentences.filter(([applies]) => applies).map(([, sentence]) => sentence);
}

export function symptomSentences({ symptoms }: DrillReport): readonly string[] {
  if (symptoms.length === 0) return [];
  const lines = symptoms.map(({ symptom, noticedBy, notTried }) => {
    if (notTried !== undefined) return `? Not tried: ${symptom} (${notTried}).`;
    if (noticedBy.length === 0) return `✗ No spec fails when ${symptom}: see examples/pull-request/specs/shop.yaml.`;
    return `✓ When ${symptom}: ${shortList(noticedBy.map((name) => `"${name}"`))}.`;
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

/** A verdict other than PASS counts only what has caused it. */
export function verdictSentence({ rows, exitCode, standIns: stubs }: DrillReport): string {
  const required = rows.flatMap(testsOf).filter((test) => test.required);
  const { true: healthy = [], false: inOutages = [] } = groupBy(required, ({ outage }) => String(outage === NO_OUTAGE));
  const outageTests = plural(inOutages.length, 'required outage test');
  const rowsText = (count: number): string => (count === 1 ? '1 route or spec' : `${count} routes and specs`);
  const counted = (status: DrillCell['status'], verb: string): readonly string[] => {
    const [rowCount, testCount] = [healthy, inOutages].map((tests) => tests.filter((test) => test.status === status).length);
    return [
      ...(testCount ? [`${testCount} of ${outageTests} ${verb}`] : []),
      ...(rowCount
        ? [`${rowCount} of ${rowsText(healthy.length)} ${verb} ${status === 'pass' ? 'without an' : 'even without an'} outage`]
        : []),
    ];
  };
  const parts = exitCode === 0 ? counted('pass', 'passed') : [...counted('fail', 'failed'), ...counted('unknown', 'had no result')];
  const unrequired =
    exitCode === 0 && inOutages.length === 0 ? ['nothing has to survive an outage (add survives: [provider] to a route)'] : [];
  const accepted = uniq(stubs.filter(({ isAccepted }) => isAccepted).map(({ provider }) => provider));
  const assuming = accepted.length === 0 ? '' : ` Stubs were assumed for ${accepted.join(', ')}.`;
  return `${['PASS', 'FAIL', 'INCONCLUSIVE'][exitCode]}  ${[...parts, ...unrequired].join('; ')}.${assuming}`;
}

export function labSentence({ lab, durationMs }: DrillReport): string {
  const nodes = lab.nodeKind === 'real' ? `${plural(lab.nodes, 'released node')} of` : `${plural(lab.nodes, 'fake node')} simulating`;
  return `${nodes} AISBF ${lab.release} · fake providers · the lab's balancer, not yours · time limits not applied · ${durationText(durationMs)}`;
}
