package io.pekkoraft.role.context;

/**
 * Tells a member whether its files are those that it wrote, or copies that may be older. The
 * methods are called from the member's actor and never block.
 */
public interface DiskOrigin {
  /** The origin of a storage that cannot recognize copies. */
  DiskOrigin UNKNOWN =
      new DiskOrigin() {
        @Override
        public boolean isCopy() {
          return false;
        }

        @Override
        public String markers() {
          return "";
        }

        @Override
        public void trust() {}

        @Override
        public void logGrew(long nowNanos) {}
      };

  /** Returns true from a start on copied files until {@link #trust}, also across restarts. */
  boolean isCopy();

  /** Names the files that an operator can delete to declare that the copy is up to date. */
  String markers();

  /** Records that the disk has all that the member may have promised. A crash may undo this. */
  void trust();

  /** Called every few seconds while the log grows, so that earlier copies can be told apart. */
  void logGrew(long nowNanos);
}
