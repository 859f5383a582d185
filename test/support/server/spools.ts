import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Spools } from '../../../src/node/maintenance/backup/spool.ts';
import { DiskReserve } from '../../../src/node/storage/disk-reserve.ts';

/** A stub for tests in which backups never need to spool to disk. */
export const noSpools: Pick<Spools, 'open'> = { open: () => undefined };

/** Creates spools in a temporary directory. */
export function temporarySpools(reserve: Pick<DiskReserve, 'check'> = new DiskReserve()) {
  const directory = mkdtempSync(join(tmpdir(), 'mokv-spools-'));
  const remove = (): void => rmSync(directory, { recursive: true });
  return { spools: new Spools(directory, reserve), directory, [Symbol.dispose]: remove };
}
