package io.pekkoraft.testkit.fullstack.process;

import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Takes the place of {@link ThreadLocalRandom} in some classes of Pekko; see {@link Injection}.
 * Inside a simulated process, its numbers follow from the seed.
 */
public final class InjectedRandom extends Random {
  private static final long serialVersionUID = 1L;
  private static final InjectedRandom INSTANCE = new InjectedRandom();

  private InjectedRandom() {}

  /** Called by Pekko. */
  public static InjectedRandom current() {
    return INSTANCE;
  }

  @Override
  protected int next(int bits) {
    InjectedProcess process = InjectedProcess.current();
    Random source = process == null ? ThreadLocalRandom.current() : process.random();
    return source.nextInt() >>> (Integer.SIZE - bits);
  }
}
