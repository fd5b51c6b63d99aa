import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { parseCluster } from './load.js';

/** Cluster files in the documentation of a released commit, and what that commit read in them. */
const stored = z.array(z.object({ from: z.string(), text: z.string(), cluster: z.record(z.string(), z.unknown()) }));

const filesOf = (commit: string) =>
  stored.parse(JSON.parse(readFileSync(join(import.meta.dirname, '../../../../fixtures/released', commit, 'cluster-files.json'), 'utf8')));

/** Returns an address with the protocol that the variable needs. */
function contentOf(name: string): string {
  if (name.includes('MYSQL')) return 'mysql://u:p@db.example/aisbf';
  if (name.includes('REDIS')) return 'redis://cache.example:6379/0';
  return name.includes('SMTP') ? 'smtp://mail.example' : /URL|SLACK|TEAMS/.test(name) ? 'https://hooks.example/x' : `value-of-${name}`;
}

describe.each(['2a6bb79', '87fd6f3'])('a cluster file as the documentation of %s shows it', (commit) => {
  it.each(filesOf(commit))('$from: still has the same meaning', ({ text, cluster }) => {
    const env = Object.fromEntries([...text.matchAll(/\$\{(\w+)\}/g)].map(([, name = '']) => [name, contentOf(name)]));
    const read = parseCluster(text, { file: '/somewhere/aisbf-check.yaml', env, readFile: () => 'secret' });
    expect(JSON.parse(JSON.stringify(read))).toMatchObject(cluster);
  });
});
