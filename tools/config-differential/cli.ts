import { join } from 'node:path';
import { execa } from 'execa';
import { places } from '../../packages/lab/src/components/nodes/released/places.js';

/** This is `ip link set lo up`, for machines without iproute2. */
const LOOPBACK_UP = `import fcntl, os, socket, struct, sys
fcntl.ioctl(socket.socket(), 0x8914, struct.pack("16sH22x", b"lo", 0x41))
os.execv(sys.argv[1], sys.argv[1:])`;

/** The release gets the generated files with their addresses unchanged, so everything runs in a network that has only loopback. */
export async function main(args: readonly string[]): Promise<number> {
  const namespaces = process.getuid?.() === 0 ? ['--net'] : ['--net', '--map-root-user'];
  const worker = [process.execPath, join(import.meta.dirname, 'worker.js'), ...args];
  const { exitCode } = await execa('unshare', [...namespaces, places().python, '-c', LOOPBACK_UP, ...worker], {
    stdio: 'inherit',
    reject: false,
  });
  return exitCode ?? 1;
}
