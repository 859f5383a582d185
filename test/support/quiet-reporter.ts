import { DefaultReporter, type TestModule, type TestSpecification } from 'vitest/node';

/** A run with at most this many files lists each of them. */
const listedFilesMax = 20;

/** Lists only the files that did not pass, so that a passing run of any size fits on one screen. */
export class QuietReporter extends DefaultReporter {
  #total = 0;
  #finished = 0;

  override onTestRunStart(files: readonly TestSpecification[]): void {
    this.#total = files.length;
    this.#finished = 0;
    super.onTestRunStart(files);
  }

  protected override printTestModule(file: TestModule): void {
    this.#finished += 1;
    const isShortRun = this.#total <= listedFilesMax;
    if (isShortRun || file.state() !== 'passed') super.printTestModule(file);
    // A terminal shows live progress instead.
    if (!isShortRun && !this.isTTY && this.#finished % Math.ceil(this.#total / 10) === 0) {
      this.log(` ${this.#finished} of ${this.#total} files done`);
    }
  }
}
