package io.pekkoraft.testkit.fullstack.process;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;

/**
 * Hides the manifests of the class path from Pekko, which reads all of them at every start of an
 * actor system, to compare versions: a matter of the class path, not of a run, and a tenth of its
 * time.
 */
public final class WithoutManifests extends ClassLoader {
  private static final String MANIFEST = "META-INF/MANIFEST.MF";

  static {
    registerAsParallelCapable();
  }

  /**
   * Shared by worlds, because Typesafe Config parses all {@code reference.conf} files again
   * whenever it is asked with another class loader than the last time.
   */
  private static final ClassLoader USUAL =
      new WithoutManifests(WithoutManifests.class.getClassLoader());

  private WithoutManifests(ClassLoader parent) {
    super(parent);
  }

  /** Loads what the present thread would load. */
  public static ClassLoader ofThread() {
    ClassLoader present = Thread.currentThread().getContextClassLoader();
    return present == null || present == USUAL.getParent() ? USUAL : new WithoutManifests(present);
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    return name.equals(MANIFEST) ? Collections.emptyEnumeration() : super.getResources(name);
  }
}
