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
at most one warning. In the source repository, \`packages/lab/src/variations/catalogue\` describes each variation, with its proof and the warning that it may get.

    npm run setup -- --variations
    npx --no-install aisbf-check lab --variation api-only -- diagnose

The setup runs in a clone, as root. It unpacks Debian's nginx, HAProxy, Apache, Caddy and Varnish into the cache folder, and installs no service. With
\`micromamba\` it adds Traefik, MySQL, Valkey and Redis 8 from conda-forge. Without the setup, the lab takes balancers from the \`PATH\`. Variations need the
native engine and three nodes or more. Each balancer starts from an example of its own documentation. The lab adds a header that names the upstream, and
closes idle connections before the nodes do. ProxySQL is in neither distribution: a fake has its locking of connections and nothing else.

Some variations have a range of values, such as a delay. \`lab\` takes the middle of each range. Some faults use a component that a
variation replaces, such as the lab's own balancer; \`lab\` refuses those pairs. Only fake nodes can have a variation that is marked (fake).`;

const labelOf = ({ id, fakeOnly }: Variation): string => (fakeOnly ? `\`${id}\` (fake)` : `\`${id}\``);

it('docs/reference/variations.md lists every variation', async () => {
  const rows = variationGroups.map(({ title, variations }) => `| ${title} | ${variations.map(labelOf).join(', ')} |`);
  const page = [INTRODUCTION, '', '| kind | variations |', '|---|---|', ...rows, ''].join('\n');
  await expect(page).toMatchFileSnapshot(join(DOCS, 'reference/variations.md'));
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
