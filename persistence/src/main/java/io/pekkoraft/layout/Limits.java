package io.pekkoraft.layout;

/**
 * Hard limits for records and messages. Writers enforce them as well as readers, so everything that
 * is stored can be recovered. The configurable limits are normally much lower.
 */
public final class Limits {
  /**
   * Terms, indexes and other counters stay below this. A peer that claims a term near 2^63 would
   * otherwise block its group for good, because no higher term would be left for the next election.
   */
  public static final long COUNTER_LIMIT = 1L << 62;

  /** The maximum number of members in a configuration. */
  public static final int MAX_MEMBERS = 255;

  /** The maximum number of characters in a name; see {@link io.pekkoraft.log.NameRules}. */
  public static final int MAX_NAME_BYTES = 64;

  /** The maximum length of a member's address, in UTF-8 bytes. */
  public static final int MAX_ADDRESS_BYTES = 512;

  /** The maximum length of a snapshot's file name, in UTF-8 bytes. */
  public static final int MAX_FILE_NAME_BYTES = 255;

  /** The maximum number of characters in a snapshot's content hash. */
  public static final int MAX_CONTENT_HASH_BYTES = 128;

  /** The maximum length of a human-readable reason, in UTF-8 bytes. */
  public static final int MAX_REASON_BYTES = 4 << 10;

  /**
   * The maximum number of entries in one append message, or in one batch that a member writes to
   * disk.
   */
  public static final int MAX_ENTRIES = 1 << 20;

  /** The maximum size of one record or message, in bytes. */
  public static final int MAX_FRAME_BYTES = 1 << 28;

  private Limits() {}
}
