import { join } from 'node:path';
import { type Plugin, rolldown } from 'rolldown';
import { MECHANISMS } from './mechanisms.js';

/** The modules through which the runner reaches the outside, and the files of `seams` that take their place. */
const SEAMS: Readonly<Record<string, string>> = {
  ioredis: 'redis-client.ts',
  'mysql2/promise': 'mysql-client.ts',
  './dispatchers.js': 'dispatchers.ts',
  './system-times.js': 'machine.ts',
  './event-loop-stalls.js': 'machine.ts',
};

const seamsIn = (root: string): Plugin => ({
  name: 'seams',
  resolveId: {
    filter: { id: Object.keys(SEAMS).map((source) => new RegExp(`^${source}$`)) },
    handler: (source) => join(root, 'tools/sim/seams', SEAMS[source] ?? source),
  },
});

/** Wraps the expression of each mechanism, as mutation testing does, so that a gate can run without it. */
const switchesIn = (root: string): Plugin => ({
  name: 'switches',
  transform: {
    filter: { id: /\/src\/probe\// },
    handler(source, path) {
      const mechanisms = MECHANISMS.filter(({ file }) => path.endsWith(`/probe/${file}`));
      if (mechanisms.length === 0) return null;
      const wrapped = mechanisms.reduce((text, { name, file, code, off }) => {
        if (!text.includes(code)) throw new Error(`Failed to find ${name}: ${file} lacks "${code}". Please update mechanisms.ts.`);
        return text.replace(code, () => `switched('${name}', ${off}, () => ${code})`);
      }, source);
      return `import { switched } from ${JSON.stringify(join(root, 'tools/sim/mechanisms.ts'))};${wrapped}`;
    },
  },
});

/** Bundles the runner with the simulated world into one file. */
export async function bundleSimulator(root: string, file: string): Promise<void> {
  const bundle = await rolldown({
    input: join(root, 'tools/sim/gates.ts'),
    platform: 'node',
    tsconfig: join(root, 'tsconfig.json'),
    transform: { target: 'node20' },
    external: ['testcontainers', 'jsonc-parser', 'node-sqlite3-wasm', '@sinonjs/fake-timers'],
    checks: { ineffectiveDynamicImport: false },
    plugins: [seamsIn(root), switchesIn(root)],
  });
  await bundle.write({ file, format: 'esm', codeSplitting: false });
  await bundle.close();
}
