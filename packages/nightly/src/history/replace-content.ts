import {
  chownSync,
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  linkSync,
  openSync,
  readFileSync,
  renameSync,
  statSync,
  writeSync,
} from 'node:fs';
import { attempt } from 'es-toolkit';

function changeAndFlush(file: string, change?: (descriptor: number) => void): void {
  const descriptor = openSync(file, 'r+');
  try {
    change?.(descriptor);
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

function writeFrom(start: number, content: Buffer, descriptor: number): void {
  for (let at = start; at < content.length;) at += writeSync(descriptor, content, at, content.length - at, at);
}

/** If the disk is too full for the longer content, this throws and leaves the file as it was. */
function reserveSpace(content: Buffer, descriptor: number): void {
  const { size } = fstatSync(descriptor);
  try {
    writeFrom(size, content, descriptor);
  } catch (error) {
    ftruncateSync(descriptor, size);
    throw error;
  }
}

/** Only root may give a file away, but a member may give it to the group. */
function tryToCopyOwner(from: string, to: string): void {
  const { uid, gid } = statSync(from);
  attempt(() => chownSync(to, statSync(to).uid, gid));
  attempt(() => chownSync(to, uid, gid));
}

/**
 * Gives `file` the content of `copy`, and keeps its inode, which has the owner, the ACL and the hard links. The copy takes the file's name
 * while the original is rewritten beside it. So that name always leads to a whole file, and each step fails once the copy's folder is deleted.
 */
export function replaceContent(file: string, copy: string): void {
  const original = `${copy}.original`;
  const content = readFileSync(copy);
  changeAndFlush(copy);
  if (existsSync(file)) tryToCopyOwner(file, copy);
  const [linkError] = attempt(() => {
    closeSync(openSync(file, 'r+'));
    linkSync(file, original);
  });
  renameSync(copy, file);
  // The copy stays if the file is new, if this user may write only its folder, or if its file system has no hard links.
  if (linkError !== null) return;
  try {
    changeAndFlush(original, (descriptor) => reserveSpace(content, descriptor));
  } catch (error) {
    renameSync(original, file);
    throw error;
  }
  changeAndFlush(original, (descriptor) => {
    writeFrom(0, content, descriptor);
    ftruncateSync(descriptor, content.length);
  });
  renameSync(original, file);
}
