package io.pekkoraft.cluster;

import io.pekkoraft.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The releases, oldest first. Each has a directory of baselines, which are files that record the
 * release's interfaces and data formats for the compatibility tests. Baselines never change; see
 * "What users rely on" in CONTRIBUTING.md.
 */
public enum Release {
  V0_1_0("de3b604"),
  V0_2_0("f2333219"),
  V0_3_0("26adb3e9"),
  V0_4_0("3e231b75"),
  V0_5_0("85106a9b"),
  V0_6_0("48f6ef01");

  private static final String BASELINES = "cluster-bootstrap/system-tests/src/test/compatibility";

  private final String commit;

  Release(String commit) {
    this.commit = commit;
  }

  /** Returns the given release and all later ones. */
  public static List<Release> since(Release first) {
    return Stream.of(values()).filter(release -> release.compareTo(first) >= 0).toList();
  }

  /**
   * Returns the releases whose programs, settings and messages must keep working. Of the earlier
   * ones, only the stored data has to open.
   */
  public static List<Release> supported() {
    return since(V0_6_0);
  }

  public static Release newest() {
    return values()[values().length - 1];
  }

  public String commit() {
    return commit;
  }

  /** Returns the directory of this release's baselines. */
  public Path baselines() {
    return Checkout.file(BASELINES).resolve(toString());
  }

  /** Unpacks a zip file from this release's directory of baselines. */
  public void unpack(String archive, Path into) throws IOException {
    try (var zip = new ZipInputStream(Files.newInputStream(baselines().resolve(archive)))) {
      for (@Nullable ZipEntry entry = zip.getNextEntry();
          entry != null;
          entry = zip.getNextEntry()) {
        Path file = into.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(file);
        } else {
          Files.copy(zip, file);
        }
      }
    }
  }

  /** Returns the version, such as {@code 0.3.0}. */
  @Override
  public String toString() {
    return name().substring(1).replace('_', '.');
  }
}
