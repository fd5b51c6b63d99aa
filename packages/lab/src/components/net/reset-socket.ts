import type { Socket } from 'node:net';

export function resetSocket(socket: Socket): void {
  // During a shutdown, Node.js fails to reset a socket and never closes it. The process then cannot exit.
  if (socket.writableEnded && !socket.writableFinished) socket.destroy();
  else socket.resetAndDestroy();
}
