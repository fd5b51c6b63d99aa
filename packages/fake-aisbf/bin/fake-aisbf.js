#!/usr/bin/env node
// Old versions of Node.js must be able to read this file, for it tells them that they are too old: no static import, and nothing that
// Node.js 12 cannot parse. Everything else is in start.js.
if (Number.parseInt(process.versions.node, 10) >= 26) {
  import('./start.js');
} else {
  process.stderr.write(`Node.js ${process.versions.node} is too old: fake-aisbf needs 26 or newer\n`);
  process.exitCode = 70;
}
