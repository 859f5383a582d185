import { flag } from './flags.ts';

/** For a command with the `shows` trait. */
export const revealFlag = flag('--reveal', 'show secrets instead of masking them').helpGroup(
  'Output:',
);
