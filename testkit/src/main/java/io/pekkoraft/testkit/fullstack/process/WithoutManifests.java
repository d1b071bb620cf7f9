package io.pekkoraft.testkit.fullstack.process;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;

/**
 * Hides the manifests on the class path from Pekko. Whenever an actor system starts, Pekko reads
 * all manifests to compare versions. That would take a tenth of a run's time.
 */
public final class WithoutManifests extends ClassLoader {
  private static final String MANIFEST = "META-INF/MANIFEST.MF";

  static {
    registerAsParallelCapable();
  }

  /**
   * All simulations share this loader, because Typesafe Config parses all {@code reference.conf}
   * files again whenever the class loader changes.
   */
  private static final ClassLoader USUAL =
      new WithoutManifests(WithoutManifests.class.getClassLoader());

  private WithoutManifests(ClassLoader parent) {
    super(parent);
  }

  /** Returns a loader that delegates to the current thread's context class loader. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public static ClassLoader ofThread() {
    ClassLoader present = Thread.currentThread().getContextClassLoader();
    return present == null || present == USUAL.getParent() ? USUAL : new WithoutManifests(present);
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    return name.equals(MANIFEST) ? Collections.emptyEnumeration() : super.getResources(name);
  }
}
