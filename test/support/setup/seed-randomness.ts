// Setup file. Seeds fast-check and `Math.random`, so that a commit gets the same random cases in every run.
import * as fc from 'fast-check';
import { beforeEach } from 'vitest';
import { seededRandom, testSeed } from '../seeded-random.ts';

fc.configureGlobal({ seed: testSeed });

// Modules keep references to `Math.random` across test files, so replace the function only once per worker.
const generator = Symbol.for('the generator behind Math.random');
if (!(generator in Math)) Math.random = () => Reflect.get(Math, generator)();
const restart = (): void => void Reflect.set(Math, generator, seededRandom(testSeed));

// A test gets the same numbers whichever tests ran before it.
restart();
beforeEach(restart);
