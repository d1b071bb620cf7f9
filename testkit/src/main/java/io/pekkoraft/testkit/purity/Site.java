package io.pekkoraft.testkit.purity;

import org.jspecify.annotations.Nullable;

/**
 * An instruction in one run of its method.
 *
 * @param condition the impurity that decides whether the instruction runs
 * @param loop the order of the set over which a loop around the instruction runs
 */
record Site(MethodRun run, int at, @Nullable Impurity condition, @Nullable Impurity loop) {
  Site under(@Nullable Impurity further, @Nullable Impurity furtherLoop) {
    return new Site(
        run, at, Impurity.either(condition, further), Impurity.either(loop, furtherLoop));
  }

  /** Returns the object that stands for all those of this type that are created here. */
  Instance instance(@Nullable Class<?> type, boolean isExact) {
    Instance made = run.instanceAt(at, type, isExact);
    made.createdInLoop = Impurity.either(made.createdInLoop, loop);
    return made;
  }
}
