import type { Cluster } from '../../cluster-file/cluster.js';
import { plural } from '../../model/plural.js';
import { unnamedSpecFiles } from '../../specs/file/unnamed-files.js';
import type { Complaint } from './complaint.js';

const MAX_LISTED_FILES = 10;

export async function specComplaints({ specs }: Cluster, clusterFile: string, cwd: string): Promise<readonly Complaint[]> {
  const complaints: Complaint[] = [];
  if (specs !== undefined) {
    const fileCount = new Set(specs.map(({ file }) => file)).size;
    const detail = specs.length === 0 ? 'none loaded' : `${plural(specs.length, 'spec')} loaded from ${plural(fileCount, 'file')}`;
    complaints.push({ title: 'specs', state: specs.length === 0 ? 'note' : 'ok', detail });
  }
  const unlistedFiles = await unnamedSpecFiles(clusterFile, cwd);
  if (unlistedFiles.length > 0) {
    const overflow = unlistedFiles.length > MAX_LISTED_FILES ? ` and ${unlistedFiles.length - MAX_LISTED_FILES} more` : '';
    const files = `${unlistedFiles.slice(0, MAX_LISTED_FILES).join(', ')}${overflow}`;
    const detail = `not run, because the cluster file does not name ${unlistedFiles.length === 1 ? 'it' : 'them'} under specs: ${files}`;
    complaints.push({ title: 'spec files', state: 'note', detail });
  }
  return complaints;
}
