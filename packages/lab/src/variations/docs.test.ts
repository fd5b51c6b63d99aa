import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { allFaults } from '../faults/registry.js';
import { allVariations, variationGroups } from './registry.js';
import type { Variation } from './variation.js';

const DOCS = join(import.meta.dirname, '../../../../docs');

const INTRODUCTION = `# Variations

<!-- Generated from packages/lab/src/variations: npx vitest run --project unit variations/docs -u -->

A variation is a legitimate difference of a healthy cluster, the counterpart of a [fault](faults.md). The diagnosis must end with exit code 0 and report
nothing, or the one warning that is named here. [The score](../internals/score.md#variations) tests that, alone and beside faults.
Without a fault, each route must also reach the same provider after the run as before it.

    npm run setup -- --variations
    npx --no-install aisbf-check lab --variation api-only -- diagnose

The setup runs in a clone, as root. It unpacks Debian's nginx, HAProxy, Apache, Caddy and Varnish into the cache folder, and installs no service. With
\`micromamba\` it adds Traefik, MySQL, Valkey and Redis 8 from conda-forge. Without the setup, the lab takes balancers from the \`PATH\`. Variations need the
native engine and three nodes or more. Each balancer starts from an example of its own documentation. The lab adds a header that names the upstream, and
closes idle connections before the nodes do. ProxySQL is in neither distribution: a stand-in has its locking of connections and nothing else.

Before any diagnosis, a chat over each route must pass through the entry, and the proof must hold. \`lab\` takes the middle of each range; \`score\` draws a value.
R: released nodes can have it. "Same as" names faults that look the same from outside, "masks" those that do no harm or cannot be seen in such a cluster.
Some faults use a component that a variation replaces, such as the lab's own balancer: \`lab\` refuses those pairs.`;

const labelledIds = (label: string, ids: readonly string[] = []): readonly string[] =>
  ids.length === 0 ? [] : [`${label} ${ids.map((id) => `\`${id}\``).join(', ')}`];

function expectedWarningText({ requiredWarning, allowedWarning }: Variation): string {
  const id = requiredWarning ?? allowedWarning;
  return id === undefined ? 'nothing' : `${requiredWarning === undefined ? 'nothing, or ' : ''}[${id}](../findings/${id}.md)`;
}

function tableRow(variation: Variation): string {
  const { id, fakeOnly, title, source, needs = [], ranges = {}, proof, sameAs, masks } = variation;
  const details = [...needs, ...Object.entries(ranges).map(([name, [from, to]]) => `\`${name}\` ${from} to ${to}`)];
  if (source !== undefined) details.push(`[source](${source})`);
  const cluster = details.length === 0 ? title : `${title} (${details.join('; ')})`;
  const faults = [...labelledIds('same as', sameAs), ...labelledIds('masks', masks)].join('; ');
  return `| \`${id}\`${fakeOnly ? '' : ' R'} | ${cluster} | ${proof.text} | ${expectedWarningText(variation)} | ${faults} |`;
}

it('docs/reference/variations.md lists every variation', async () => {
  const head = ['| variation | cluster | proof | reported | faults |', '|---|---|---|---|---|'];
  const sections = variationGroups.map(({ title, variations }) => [`## ${title}`, '', ...head, ...variations.map(tableRow)].join('\n'));
  await expect(`${[INTRODUCTION, ...sections].join('\n\n')}\n`).toMatchFileSnapshot(join(DOCS, 'reference/variations.md'));
});

it('no two variations or faults have the same id', () => {
  const ids = [...allVariations, ...allFaults].map(({ id }) => id);
  expect(ids).toEqual([...new Set(ids)]);
});

it('variations name only faults and findings that exist', () => {
  const faults = allVariations.flatMap(({ sameAs = [], masks = [], excludes = [] }) => [...sameAs, ...masks, ...excludes]);
  expect(faults.filter((id) => !allFaults.some((fault) => fault.id === id))).toEqual([]);
  const findings = allVariations.flatMap(({ requiredWarning, allowedWarning }) => requiredWarning ?? allowedWarning ?? []);
  expect(findings.filter((id) => !existsSync(join(DOCS, 'findings', `${id}.md`)))).toEqual([]);
});
