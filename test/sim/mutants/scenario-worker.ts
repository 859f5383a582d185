// Prints the transcript of the scenario on stdin. It runs in the mutated copy of the sources.
import { text } from 'node:stream/consumers';
import { replay } from '../../scenarios/replay.ts';

process.stdout.write(replay(await text(process.stdin)));
