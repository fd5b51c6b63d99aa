import { expect, it } from 'vitest';
import { labSpecForOptions } from '../api/start-lab.js';
import { makeSecrets } from './secrets.js';
import { serverSeed } from './seed-sql.js';

it.each([[['ops']], [['ops', 'alice']], [['alice', 'bob', 'probe']]])(
  'what seeds the server of a lab with %j holds no empty statement',
  (identities) => {
    const spec = labSpecForOptions({ nodes: 1, identities });
    const seed = serverSeed(spec, makeSecrets(spec), 'CREATE TABLE one (id INT)');
    // MySQL rejects an empty statement.
    expect(seed).not.toMatch(/;\s*;|^\s*;/);
    expect(seed.trimEnd().endsWith(';')).toBe(true);
  },
);
