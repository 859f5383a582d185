/**
 * Rare events by name. If one of them never happens in a run of enough seeds, the run has tested
 * less than it claims, and fails.
 */
export const markNames = [
  'ackedWrite',
  'ackedDelete',
  'answeredRead',
  'blankNodeWasOutsider',
  'blankVoterSawNews',
  'branchesJoined',
  'branchSplit',
  'candidateLost',
  'commitOfEarlierTerm',
  'compactedLog',
  'conditionFailed',
  'conflictingSuffixReplaced',
  'clusterRecovered',
  'connectionRefusedWhileDown',
  'leaderDisconnected',
  'crashAfterSend',
  'crashAfterWriteBeforeAnswer',
  'crashBeforeWrite',
  'crashDuringSnapshotReceived',
  'crashDuringSnapshotSaved',
  'crashDuringStart',
  'crashDuringSyncOfLog',
  'crashDuringSyncOfSnapshot',
  'crashOfLeader',
  'crashWithWriteDurableUnanswered',
  'crashWithWriteLost',
  'damagedDiskRefused',
  'damagedDiskStartedAnyway',
  'damagedServerReplaced',
  'deadlineOfClient',
  'diskWiped',
  'wipedServerReadded',
  'demotedVoter',
  'diskCopied',
  'diskErrorStoppedNode',
  'duplicateRequestDelivered',
  'electionWon',
  'heldMessagesAfterPartition',
  'hiddenKeysSwept',
  'installInterrupted',
  'keysHidden',
  'largeMessageDropped',
  'leaderDemotedItself',
  'leaderHasNoSpace',
  'leaderRemovedItself',
  'leaderSteppedDown',
  'leaderSteppedDownForDisk',
  'leaderSteppedDownForLinks',
  'leafSplit',
  'leavesJoined',
  'logRenewed',
  'lostWrite',
  'nonvoterAdded',
  'nonvoterPromoted',
  'nodeRemoved',
  'notLeaderHint',
  'outcomeUnknown',
  'outdatedProgramRefused',
  'overloadedRefusal',
  'pastRangeListed',
  'pausedLeaderResumed',
  'pipelinedTwoRequests',
  'rangeListed',
  'readFailedWithoutQuorum',
  'readOnFollower',
  'readWaitedForApply',
  'removedNodeReturned',
  'removedNodeCampaigned',
  'replacedProposalAnswered',
  'requestForgotten',
  'restartAfterSegmentsWereRemoved',
  'restartWithSeveralSegments',
  'restartWithSnapshotAndLog',
  'retryAfterLeaderChange',
  'retryAfterSnapshot',
  'retryDeduplicated',
  'secondClusterFounded',
  'secondClusterMet',
  'serverMoved',
  'serverMoveNoted',
  'serverTookItsPlace',
  'snapshotInstalled',
  'snapshotInstalledOverLog',
  'snapshotTaken',
  'splitVote',
  'staleReadBehindLeader',
  'staleReadRefused',
  'termJumpedByTwo',
  'tornWrite',
  'transferRefused',
  'transferSucceeded',
  'trialOfEquallySlowDisks',
  'trialReplacedLeader',
  'trialSparedLeader',
  'trialWithoutMajority',
  'truncatedFrame',
  'twoLeadersAtOnce',
  'watchedKeyExpired',
  'watcherCompacted',
  'watcherResumedElsewhere',
  'versionRaised',
  'wholeClusterMoved',
  'wholeClusterRestarted',
  'writeLargerThanRequest',
] as const;

export type MarkName = (typeof markNames)[number];

export class Marks {
  readonly counts = new Map<MarkName, number>();

  hit(name: MarkName): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }

  add(other: ReadonlyMap<MarkName, number>): void {
    for (const [name, count] of other) {
      this.counts.set(name, (this.counts.get(name) ?? 0) + count);
    }
  }

  missing(): readonly MarkName[] {
    return markNames.filter((name) => !this.counts.has(name));
  }
}
