// Replays the scenario from stdin and prints its transcript. Runs in the mutated copy of the source.
import { text } from 'node:stream/consumers';
import { replay } from '../../scenarios/raft/replay.ts';

process.stdout.write(replay(await text(process.stdin)));
