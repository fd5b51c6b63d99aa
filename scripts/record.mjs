// Records a released node's answers into fixtures/recordings (npm run update -- recordings --url http://127.0.0.1:17861 ...).
import { existsSync } from 'node:fs';

const compiled = new URL('../packages/fake-aisbf/dist/cli/main.js', import.meta.url);
if (!existsSync(compiled)) {
  console.error('Failed to record: nothing is compiled yet. Please run `npm run build` first.');
  process.exit(1);
}
const { main } = await import(compiled.href);
const { DEFAULT_RELEASE } = await import('../packages/fake-aisbf/dist/releases.js');
process.exitCode = await main(['record', '--out', `fixtures/recordings/aisbf-${DEFAULT_RELEASE}`, ...process.argv.slice(2)]);
