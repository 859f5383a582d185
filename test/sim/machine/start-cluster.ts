import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { bootstrapWrite } from '../../support/raft/raft-disk.ts';
import type { Profile } from '../profile.ts';
import type { Machine } from './machine.ts';

/** Configures and starts the initial machines, of which the voters come first. */
export function startCluster(machines: readonly Machine[], profile: Profile): void {
  const { voters, bootstrapAll, clusterVersion, settings } = profile;
  if (bootstrapAll && (clusterVersion === clusterVersions.first || !settings.preVote)) {
    // `founders` needs cluster IDs and pre-vote. Without them, put one entry on every disk, as hashicorp/raft does.
    const servers = machines.map(({ id, address, setup }) => ({
      id,
      address,
      suffrage: setup.nonVoter ? ('nonvoter' as const) : ('voter' as const),
    }));
    for (const machine of machines) machine.bootstrap(bootstrapWrite({ servers }));
    return;
  }
  const founders = bootstrapAll ? machines.slice(0, voters).map(({ id }) => id) : [];
  for (const machine of machines) {
    const bootstrap = !bootstrapAll && machine.number === 0;
    machine.setup = { ...machine.setup, founders, bootstrap };
    machine.start();
  }
}
