import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { acceptsConnections } from '../../packages/lab/src/components/net/tcp.js';
import { balancerRejectsEveryone } from '../../packages/lab/src/faults/catalogue/balancer-rejects-everyone.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';

/** Returns the processes whose environment or command line contains the lab's folder. */
function processesOf(folder: string): string[] {
  return readdirSync('/proc').filter((pid) => {
    if (!/^\d+$/.test(pid) || Number(pid) === process.pid) return false;
    try {
      return ['environ', 'cmdline'].some((file) => readFileSync(`/proc/${pid}/${file}`, 'utf8').includes(folder));
    } catch {
      // The process has exited, or belongs to another user.
      return false;
    }
  });
}

function portsOf(lab: Lab) {
  const wires = [...lab.nodes, lab.staging].flatMap((node) => [
    node.own,
    ...Object.values(node.wires).map(({ port }) => ({ host: '127.0.0.1', port })),
  ]);
  const entries = [lab.balancer.url, lab.clientOptions().baseURL].map((url) => ({ host: '127.0.0.1', port: Number(new URL(url).port) }));
  return [...wires, ...entries, lab.mysql.endpoint, lab.redis.endpoint, lab.upstreams.endpoint('alpha')];
}

describe('a stopped lab', () => {
  it('leaves no process, port or folder behind', async () => {
    const lab = await startLab({ nodes: 2, engine: 'native', faults: ['node-on-other-database-server', 'balancer-keeps-dead-node'] });
    // This fault starts a proxy in this process. Like a fault injected at startup, it is never reverted.
    await balancerRejectsEveryone.on(lab, '').inject();
    const folder = lab.internals.watchdog.dir;
    const ports = portsOf(lab);
    expect(processesOf(folder).length).toBeGreaterThan(4);
    await lab.stop();
    expect(processesOf(folder)).toEqual([]);
    expect(existsSync(folder)).toBe(false);
    expect(await Promise.all(ports.map(acceptsConnections))).not.toContain(true);
    await lab.stop();
  });
});
